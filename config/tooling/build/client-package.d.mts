export function writeClientPackage(dist: string, directory: string): Promise<void>;
