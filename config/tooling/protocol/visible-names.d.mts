export function visibleNames(directory: string | URL): string[];
