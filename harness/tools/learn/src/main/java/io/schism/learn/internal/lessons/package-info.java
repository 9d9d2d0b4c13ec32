/**
 * Lessons about real clusters, which are Markdown files among the resources of this package. {@link
 * io.schism.learn.internal.lessons.LessonCatalog} lists them, and {@link io.schism.learn.internal.lessons.LessonSite}
 * renders them as pages.
 */
@NullMarked
package io.schism.learn.internal.lessons;

import org.jspecify.annotations.NullMarked;
