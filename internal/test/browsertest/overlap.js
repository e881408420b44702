// Returns the first pairs of visible texts that are drawn over each other.
// Dialogs, menus and bars that float above the page are compared only with themselves.
(() => {
  const layers = new Map(), found = [], walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const common = (a, b) => ({ left: Math.max(a.left, b.left), right: Math.min(a.right, b.right), top: Math.max(a.top, b.top), bottom: Math.min(a.bottom, b.bottom) });
  // The box of a line is taller than its letters.
  const inked = (r) => r.right - r.left > 2 && r.bottom - r.top > 5;
  const floats = (style) => style.position === "fixed" || ["sticky", "absolute"].includes(style.position) && style.backgroundColor !== "rgba(0, 0, 0, 0)";

  while (walker.nextNode()) {
    const node = walker.currentNode, text = node.data.trim(), range = new Range(), parent = node.parentElement;
    if (!text || parent.matches("details:not([open])") || !parent.checkVisibility({ visibilityProperty: true, opacityProperty: true })) continue;
    range.selectNodeContents(node);
    let boxes = [...range.getClientRects()], layer = parent;
    for (; layer !== document.body; layer = layer.parentElement) {
      const style = getComputedStyle(layer);
      if (style.overflow !== "visible" && style.display !== "inline") boxes = boxes.map((r) => common(r, layer.getBoundingClientRect()));
      if (floats(style)) break;
    }
    if (!layers.has(layer)) layers.set(layer, []);
    layers.get(layer).push(...boxes.filter(inked).map((box) => ({ box, node, text: text.slice(0, 40) })));
  }
  for (const list of layers.values()) {
    list.sort((a, b) => a.box.top - b.box.top);
    for (const [i, a] of list.entries()) {
      for (let j = i + 1; list[j]?.box.top < a.box.bottom; j++) {
        if (a.node !== list[j].node && inked(common(a.box, list[j].box))) found.push(`${a.text} | ${list[j].text}`);
      }
    }
  }
  return found.slice(0, 5);
})()
