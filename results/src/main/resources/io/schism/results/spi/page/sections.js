// Keeps the sections of a page in its URL: those that the reader has opened or closed, and the one to scroll to.
'use strict';

/** Opens every collapsed section around an element, and scrolls to it. */
function unfold(element) {
  for (let fold = element.closest('details'); fold; fold = fold.parentElement.closest('details')) {
    fold.open = true;
  }
  element.scrollIntoView();
}

(() => {
  const folds = [...document.querySelectorAll('details')].map((element, number) => ({
    element,
    name: element.id || String(number),
    initially: element.open,
  }));
  const changedTo = open =>
    folds
      .filter(fold => fold.initially !== open && fold.element.open === open)
      .map(fold => fold.name)
      .join() || null;

  /** Scrolls to the element that the URL names, and returns it. */
  function showTarget() {
    const target = document.getElementById(linkParameters().get('at') ?? '');
    if (target) {
      unfold(target);
      target.tabIndex = -1;
    }
    return target;
  }

  onLink(() => {
    const named = (parameter, name) => linkParameters().get(parameter)?.split(',').includes(name) ?? false;
    for (const { element, name, initially } of folds) {
      element.open = initially ? !named('closed', name) : named('open', name);
    }
    showTarget();
  });
  // The charts above the target have their height only once they are drawn.
  addEventListener('load', () => requestAnimationFrame(showTarget));
  document.addEventListener('toggle', () => updateLink({ open: changedTo(true), closed: changedTo(false) }), {
    capture: true,
  });

  // The browser would replace the whole fragment with the anchor.
  document.querySelectorAll('a[href^="#"]').forEach((/** @type {HTMLAnchorElement} */ anchor) =>
    anchor.addEventListener('click', event => {
      if (!event.ctrlKey && !event.metaKey && !event.shiftKey) {
        event.preventDefault();
        history.pushState(null, '');
        updateLink({ at: anchor.hash.slice(1) });
        showTarget()?.focus({ preventScroll: true });
      }
    }),
  );

  // Printing clips wide diagrams, so expand the tables that hold the same data.
  addEventListener('beforeprint', () => folds.forEach(({ element }) => (element.open = true)));
})();
