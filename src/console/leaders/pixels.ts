/**
 * Draws many small rectangles directly into pixel data. Individual canvas calls take 20 times as
 * long for 30,000 rectangles.
 */
export class Pixels {
  private readonly image: ImageData;
  private readonly words: Uint32Array;
  private readonly scale: number;

  /** The sizes are CSS pixels. */
  constructor(
    { width, height }: { readonly width: number; readonly height: number },
    scale: number,
  ) {
    this.scale = scale;
    this.image = new ImageData(Math.ceil(width * scale), Math.ceil(height * scale));
    this.words = new Uint32Array(this.image.data.buffer);
  }

  /** `color` is a value from `packColor`. 0 is transparent. */
  fill(
    x: number,
    y: number,
    { size, color }: { readonly size: number; readonly color: number },
  ): void {
    const { scale, words } = this;
    const { width, height } = this.image;
    const left = Math.max(0, Math.round(x * scale));
    const right = Math.min(width, Math.round((x + size) * scale));
    const bottom = Math.min(height, Math.round((y + size) * scale));
    for (let row = Math.max(0, Math.round(y * scale)); row < bottom; row += 1) {
      words.fill(color, row * width + left, row * width + right);
    }
  }

  frame(
    x: number,
    y: number,
    { size, color, line }: { readonly size: number; readonly color: number; readonly line: number },
  ): void {
    this.fill(x, y, { size, color });
    this.fill(x + line, y + line, { size: size - 2 * line, color: 0 });
  }

  toCanvas(): HTMLCanvasElement {
    const canvas = document.createElement('canvas');
    canvas.width = this.image.width;
    canvas.height = this.image.height;
    canvas.getContext('2d')!.putImageData(this.image, 0, 0);
    return canvas;
  }
}

/** Converts a color such as `#0b6680` to its in-memory form, with red in the first byte. */
export function packColor(hex: string): number {
  const rgb = Number.parseInt(hex.slice(1), 16);
  return ((0xff << 24) | ((rgb & 0xff) << 16) | (rgb & 0xff00) | (rgb >> 16)) >>> 0;
}
