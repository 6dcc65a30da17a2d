// Bundles src/main/web into target/resources, which Maven puts into the jar.
import { build } from "esbuild";
import { copyFile, readFile, rm, writeFile } from "node:fs/promises";

const source = "src/main/web";
const outdir = "target/resources/io/matriarch/console";

await rm("target/resources", { recursive: true, force: true });
const { metafile } = await build({
  entryPoints: { console: `${source}/main.tsx` },
  outdir,
  bundle: true,
  minify: true,
  format: "esm",
  target: "es2022",
  metafile: true,
  logLevel: "warning",
});
for (const file of ["index.html", "icon.svg"]) await copyFile(`${source}/${file}`, `${outdir}/${file}`);

// The licence of every library that is in the bundle. A library without one fails the build.
const libraries = new Set(
  Object.keys(metafile.inputs).flatMap((input) => input.match(/^.*node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []),
);
let licences = "";
for (const directory of [...libraries].sort()) {
  const { name, version, license } = JSON.parse(await readFile(`${directory}/package.json`, "utf8"));
  licences += `== ${name} ${version} (${license})\n\n${await readFile(`${directory}/LICENSE`, "utf8")}\n`;
}
await writeFile(`${outdir}/licences.txt`, licences);
