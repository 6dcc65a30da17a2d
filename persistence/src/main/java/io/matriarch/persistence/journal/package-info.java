/** The journal's database on H2 or PostgreSQL, and its connection to Akka Persistence. Start with JournalDatabase. */
@NullMarked
package io.matriarch.persistence.journal;

import org.jspecify.annotations.NullMarked;
