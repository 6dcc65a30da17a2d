/** {@code matriarch activity}. Start with ActivityCommand. */
@NullMarked
package io.matriarch.app.cli.activity;

import org.jspecify.annotations.NullMarked;
