// oxlint-disable import/no-default-export -- Next.js requires a default export.
export default function Layout({ children }) {
  return (
    <html lang="en">
      <body>{children}</body>
    </html>
  );
}
