import { Badge } from '../components/badge.tsx';

export function ProtectedBadge() {
  return (
    <Badge tone="accent" title="The topic cannot be deleted, because delete.topic.enable is false.">
      protected
    </Badge>
  );
}
