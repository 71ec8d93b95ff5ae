/** Runs in the page. Returns the labels that overlap, are covered by a mark, or are cut off: an empty list is good. */

export function findBadLabels() {
  /** In pixels. */
  const TOLERANCE = 1.5
  /** A line of text is higher than its letters, on each side by this share. */
  const LINE_HEIGHT_SPARE = 0.22
  const bad = []
  const width = document.documentElement.clientWidth
  if (document.documentElement.scrollWidth > width)
    bad.push(`the page is ${document.documentElement.scrollWidth - width} px too wide`)

  const isHidden = (element) =>
    element.closest('title, script, style, noscript, desc, .hidden') !== null ||
    !element.checkVisibility({ visibilityProperty: true })
  const boxes = []
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)
  while (walker.nextNode()) {
    const node = walker.currentNode
    const element = node.parentElement
    if (node.data.trim() === '' || isHidden(element)) continue
    const range = document.createRange()
    range.selectNodeContents(node)
    for (const { left, right, top, bottom } of range.getClientRects()) {
      const spare = (bottom - top) * LINE_HEIGHT_SPARE
      if (right - left > 1)
        boxes.push({ name: node.data.trim(), element, left, right, top: top + spare, bottom: bottom - spare })
    }
  }
  const texts = boxes.length
  for (const shown of document.querySelectorAll('.mark, .pill > rect:not(.target), .knob')) {
    const { left, right, top, bottom } = shown.getBoundingClientRect()
    const element = shown.closest('.pill') ?? shown
    boxes.push({ name: element.getAttribute('class'), element, left, right, top, bottom })
  }

  /** What cuts off an element: what scrolls does not. */
  const cutBy = (box) => {
    for (let parent = box.element.parentElement; parent !== null; parent = parent.parentElement) {
      const style = getComputedStyle(parent)
      if (/auto|scroll/.test(style.overflowX)) return null
      if (!/hidden|clip/.test(style.overflowX)) continue
      const outer = parent.getBoundingClientRect()
      const isInside =
        box.left >= outer.left - TOLERANCE &&
        box.right <= outer.right + TOLERANCE &&
        box.top >= outer.top - TOLERANCE &&
        box.bottom <= outer.bottom + TOLERANCE
      if (!isInside) return parent
    }
    return null
  }
  boxes.slice(0, texts).forEach((box, at) => {
    if (cutBy(box) !== null) bad.push(`"${box.name}" is cut off`)
    for (const other of boxes.slice(at + 1)) {
      if (other.element.contains(box.element) || box.element.contains(other.element)) continue
      const across = Math.min(box.right, other.right) - Math.max(box.left, other.left)
      const down = Math.min(box.bottom, other.bottom) - Math.max(box.top, other.top)
      if (across > TOLERANCE && down > TOLERANCE) bad.push(`"${box.name}" overlaps "${other.name}"`)
    }
  })
  return bad
}
