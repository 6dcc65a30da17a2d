package io.matriarch.protocol.internal.host;

/**
 * What is done on a drained host, besides the command that its administrator has configured there.
 */
public record HostJob(boolean upgradePackages, boolean reboot) {}
