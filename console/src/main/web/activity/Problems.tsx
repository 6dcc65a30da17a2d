import { Notice } from "../parts/common";
import { capitalized } from "../parts/format";
import { UserText } from "../parts/UserText";

/** What could not be read. The reasons can quote users' names. */
export function Problems({ problems }: { problems: string[] }) {
  return problems.map((problem, index) => (
    <Notice key={index} tone="warning">
      <UserText>{capitalized(problem)}</UserText>
    </Notice>
  ));
}
