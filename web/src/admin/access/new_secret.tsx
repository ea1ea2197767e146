// A secret that was just made. It is not in a dialog, which a stray click would close.
import { Button } from "../../editing/controls";
import { Snippet } from "../parts/notes";

export const NewSecret = (props: {
  noun: string;
  name: string;
  token: string;
  onDone: () => void;
}) => (
  <div class="admin-card secret" role="alert">
    <div class="admin-heading">
      <h2>
        Copy the {props.noun} {props.name} now. It cannot be shown again.
      </h2>
      <Button onClick={props.onDone}>Done</Button>
    </div>
    <Snippet label={`the new ${props.noun}`} text={props.token} />
  </div>
);
