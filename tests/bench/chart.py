"""Draws ratios as bars on a logarithmic axis, in SVG. The background is transparent, and the
colors are readable on both white and black."""
import math
from xml.sax.saxutils import escape

WIDTH, LEFT, RIGHT, TOP, ROW = 860, 400, 820, 34, 36  # LEFT and RIGHT bound the axis
GRAY, AHEAD, BEHIND = "#777777", "#2f81d6", "#d1670f"


def text(x, y, content, anchor="middle", size=12):
    return (f'<text x="{x:.1f}" y="{y}" text-anchor="{anchor}" font-size="{size}">'
            f"{escape(content)}</text>")


def line(start, end, opacity):
    return (f'<path d="M{start[0]:.1f} {start[1]}L{end[0]:.1f} {end[1]}" stroke="{GRAY}" '
            f'stroke-opacity="{opacity}"/>')


def svg(bars):
    """A bar is (label, second line, ratio, the ratio as text). It starts at the ratio 1."""
    powers = [math.log10(ratio) for _, _, ratio, _ in bars]
    low, high = math.floor(min(-1, *powers)), math.ceil(max(1, *powers))
    bottom = TOP + ROW * len(bars)

    def x_of(power):
        return LEFT + (RIGHT - LEFT) * (power - low) / (high - low)

    one = x_of(0)
    parts = [text(one - 8, TOP - 12, "the peer is ahead", "end"),
             text(one + 8, TOP - 12, "Weir is ahead", "start")]
    for power in range(low, high + 1):
        parts += [line((x_of(power), TOP), (x_of(power), bottom), 0.3 if power else 1),
                  text(x_of(power), bottom + 18, f"{10.0 ** power:,g}×")]
    for number, ((label, detail, _, ratio), power) in enumerate(zip(bars, powers)):
        y, end, is_ahead = TOP + ROW * number, x_of(power), power >= 0
        parts += [text(4, y + 16, label, "start", 13), text(4, y + 30, detail, "start", 11),
                  f'<rect x="{min(one, end):.1f}" y="{y + 9}" width="{abs(end - one):.1f}" '
                  f'height="18" fill="{AHEAD if is_ahead else BEHIND}"/>',
                  text(max(one, end) + 5, y + 22, f"{ratio}×", "start")]
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{bottom + 28}" '
        f'viewBox="0 0 {WIDTH} {bottom + 28}" font-family="sans-serif" fill="{GRAY}" role="img">',
        "<title>Weir compared with the fastest peer</title>", *parts, "</svg>\n"])
