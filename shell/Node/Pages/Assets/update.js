// Changes a part of the page in place. A running job is drawn again and again, and what the reader has opened,
// selected, scrolled or focused must stay.
// An element is reused for a new one with the same name, and the same id or data-key. It keeps its old listeners.
function update(parent, ...children) {
  const keyOf = node => node.isKept ? node : `${node.nodeName} ${node.id || node.dataset?.key || ''}`;
  const old = new Map();
  for (const node of parent.childNodes) {
    if (!old.has(keyOf(node))) old.set(keyOf(node), []);
    old.get(keyOf(node)).push(node);
  }
  const nodes = present(children).map(child => child instanceof Node ? child : new Text(child))
    .map(node => node.standsFor ?? updated(old.get(keyOf(node))?.shift() ?? node, node));
  const wanted = new Set(nodes);
  for (const node of [...parent.childNodes]) if (!wanted.has(node)) node.remove();
  let next = parent.firstChild;
  for (const node of nodes) {
    if (node === next) next = next.nextSibling;
    else parent.insertBefore(node, next);
  }
}

function updated(node, model) {
  if (node instanceof Text) {
    if (node.data !== model.data) node.data = model.data;
    return node;
  }
  for (const name of new Set([...node.getAttributeNames(), ...model.getAttributeNames()])) {
    // The reader decides what is open.
    if (name === 'open' || node.getAttribute(name) === model.getAttribute(name)) continue;
    if (model.hasAttribute(name)) node.setAttribute(name, model.getAttribute(name));
    else node.removeAttribute(name);
  }
  update(node, [...model.childNodes]);
  return node;
}

// Stands for an element that draws itself, such as a plot. Moving that into a new tree would take its focus.
function kept(element) {
  element.isKept = true;
  return Object.assign(new Comment(), { standsFor: element });
}
