/** Runs in the page. The texts that reach beyond the screen, have too small a font, or are squeezed into a thin column. */
export function unreadableTexts(): string[] {
  const SMALLEST_FONT_PX = 11;
  const FEWEST_CHARACTERS_IN_A_LINE = 16;
  const screen = document.documentElement.clientWidth;
  const found = document.documentElement.scrollWidth > screen ? ["the page scrolls sideways"] : [];
  const walker = document.createTreeWalker(document.querySelector("dialog") ?? document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const node = walker.currentNode;
    const text = node.textContent?.trim() ?? "";
    const element = node.parentElement;
    if (!text || !element?.checkVisibility()) continue;
    const range = document.createRange();
    range.selectNodeContents(node);
    const lines = [...range.getClientRects()];
    const scale = element instanceof SVGGraphicsElement ? (element.getScreenCTM()?.a ?? 1) : 1;
    const fontPx = scale * Number.parseFloat(getComputedStyle(element).fontSize);
    const right = Math.min(screen, element.closest(".card, dialog")?.getBoundingClientRect().right ?? screen);
    if (lines.some((line) => line.left < 0 || line.right > right)) found.push(`off the screen: ${text}`);
    if (fontPx < SMALLEST_FONT_PX) found.push(`${fontPx.toFixed(1)} px high: ${text}`);
    // Its first and last line may share their space with other text.
    if (lines.length > 2 && text.length < (lines.length - 2) * FEWEST_CHARACTERS_IN_A_LINE) {
      found.push(`squeezed into ${lines.length} lines: ${text}`);
    }
  }
  return found;
}
