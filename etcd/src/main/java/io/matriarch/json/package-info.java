/** The JSON form of the protocol's messages, for every module that sends them. It knows no message. */
@NullMarked
package io.matriarch.json;

import org.jspecify.annotations.NullMarked;
