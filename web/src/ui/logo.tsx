/** The same lynx as in icon.svg. */
export const Logo = () => (
  <svg class="logo" viewBox="0 0 32 32" aria-hidden="true">
    <path fill="#14b8a6" d="M5 0l2 4 6 5h6l6-5 2-4v15l4 9-5-1-1 5-3-2-6 5-6-5-3 2-1-5-5 1 4-9z" />
    <path fill="#0d9488" d="M16 9h3l6-5 2-4v15l4 9-5-1-1 5-3-2-6 5z" />
    <path fill="#042f2e" d="M8 15l6 2-1 2.5-3.5-1zM24 15l-6 2 1 2.5 3.5-1zM13.5 23h5L16 26z" />
  </svg>
);
