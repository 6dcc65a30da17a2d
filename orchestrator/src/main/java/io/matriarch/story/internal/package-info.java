/** What an event means in view of those before it. */
@NullMarked
package io.matriarch.story.internal;

import org.jspecify.annotations.NullMarked;
