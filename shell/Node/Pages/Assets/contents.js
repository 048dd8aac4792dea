// The sections of a result, and its table of contents.
// name: the link in the table of contents. A section without content is left out.
function section(id, name, title, ...content) {
  return present(content).length === 0 ? null
    : el('section', { id, tabindex: -1, 'data-name': name }, el('h2', {}, title), content);
}

// linkTo(id): the address of a section. The live page has its route there too.
function contents(sections, linkTo) {
  if (sections.length < 3) return null;
  return el('nav', { class: 'contents', 'aria-label': 'Contents' }, sections.map(({ id, dataset }) =>
    el('a', { href: linkTo(id), 'data-key': id, onclick: () => goToSection(id) }, dataset.name)));
}

// The focus moves too, so that the Tab key goes on from there.
function goToSection(id) {
  const target = document.getElementById(id);
  target?.scrollIntoView();
  target?.focus({ preventScroll: true });
  markSection();
}

// The last sections never reach the top of the window, so a section that has the focus wins while it is in sight.
function markSection() {
  const links = [...document.querySelectorAll('.contents a')], sectionOf = link => document.getElementById(link.dataset.key);
  const topOf = link => sectionOf(link).getBoundingClientRect().top;
  const current = links.find(link => sectionOf(link) === document.activeElement && topOf(link) > 0 && topOf(link) < innerHeight)
    ?? links.findLast(link => topOf(link) < 120);
  for (const link of links) link.setAttribute('aria-current', link === current);
}

addEventListener('scroll', markSection, { passive: true });
