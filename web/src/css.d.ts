// esbuild gathers these into one style sheet, unless they are imported as text (ui/on_demand.tsx).
declare module "*.css" {
  const text: string;
  export default text;
}
