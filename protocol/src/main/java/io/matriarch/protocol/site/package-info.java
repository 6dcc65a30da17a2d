/**
 * Two clusters at two sites: which is writable, and the token and phases of a switch between them. Start with
 * SiteRecord and SiteSwitch.
 */
@NullMarked
package io.matriarch.protocol.site;

import org.jspecify.annotations.NullMarked;
