package io.matriarch.app.cli.shell;

/**
 * A picocli command that {@link java.util.ServiceLoader} finds. It is constructed at the start of every command, so its
 * constructor must do nothing.
 */
public interface Subcommand {}
