package io.matriarch.protocol.host;

/**
 * What is done on a drained host, besides the command that its administrator has configured there.
 */
public record HostJob(boolean upgradePackages, boolean reboot) {}
