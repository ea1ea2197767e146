import type { ComponentChildren } from "preact";
import { splitAtUrls } from "../format/urls";

interface LinkedProps {
  text: string;
  isCut?: boolean;
  draw?: (piece: string) => ComponentChildren;
}

/** Text whose web addresses open in a new tab, which learns nothing about this one. */
export const Linked = ({ text, isCut, draw = String }: LinkedProps) => (
  <>
    {splitAtUrls(text, isCut).map((piece, i) =>
      i % 2 ? (
        <a key={i} class="link" href={piece} target="_blank" rel="noopener noreferrer">
          {draw(piece)}
        </a>
      ) : (
        draw(piece)
      ),
    )}
  </>
);
