// Shows one part of a lesson's text at a time, over the picture of a lecture.
'use strict';

/** Returns the id of the part that is the slide, or undefined while the picture shows. */
const currentSlide = () => $('text').dataset.slide || undefined;

/** Shows the part with an id, or else the picture. */
function showSlide(id = '') {
  const text = $('text'),
    turned = id !== (text.dataset.slide ?? '');
  text.dataset.slide = id;
  text.classList.toggle('slide', !!id);
  [...text.children].forEach(part => part.classList.toggle('on-slide', part.id === id));
  $('slide').setAttribute('aria-pressed', String(!!id));
  if (id && turned) {
    text.scrollTop = 0;
  }
}

/** Scrolls a slide that is too long for the screen up (-1) or down (1), and returns whether there was more to see. */
function scrollSlide(direction) {
  const text = $('text'),
    margin = parseFloat(getComputedStyle(text).paddingBottom),
    hidden = direction < 0 ? text.scrollTop : text.scrollHeight - text.clientHeight - text.scrollTop;
  text.scrollTop += direction * 0.8 * text.clientHeight;
  return hidden > margin;
}
