export const CardHeading = ({ title, note = "" }: { title: string; note?: string }) => (
  <div class="card-heading">
    <h2 class="clip" title={title}>
      {note && <span class="faint">{note} </span>}
      {title}
    </h2>
    <span class="faint number">Selected</span>
    <span class="faint number">Baseline</span>
  </div>
);
