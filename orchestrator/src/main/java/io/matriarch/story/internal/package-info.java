/** What an event means in view of those before it. Not part of the API. */
@NullMarked
package io.matriarch.story.internal;

import org.jspecify.annotations.NullMarked;
