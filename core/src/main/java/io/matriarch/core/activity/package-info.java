/** Makes sense of what the members report of their sessions: real clients, the tree of locks, and orders that end a session. Start with ClientTrace. */
@NullMarked
package io.matriarch.core.activity;

import org.jspecify.annotations.NullMarked;
