package io.matriarch.orchestrator.server;

import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.stream.Stream;

/** The addresses and names in the API's certificate. */
final class ApiNames {

    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    private ApiNames() {}

    /** @param declared {@code matriarch.http.names} */
    static List<String> of(String listenHost, List<String> declared) {
        var listening = List.of("0.0.0.0", "::").contains(listenHost) ? ofInterfaces() : List.of(listenHost);
        return Stream.of(declared, listening, LOOPBACK).flatMap(List::stream).toList();
    }

    private static List<String> ofInterfaces() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLinkLocalAddress())
                    .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
                    .toList();
        } catch (SocketException failed) {
            throw new IllegalStateException("cannot list this machine's addresses: " + failed.getMessage(), failed);
        }
    }
}
