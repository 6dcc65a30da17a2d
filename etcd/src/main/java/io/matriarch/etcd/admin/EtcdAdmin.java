package io.matriarch.etcd.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.Permission;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.client.EtcdFailure;
import io.matriarch.etcd.client.MemberSession;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Administrative requests to one member of etcd. They use gRPC, because the JSON gateway refuses certificates with a common name once
 * authentication is on. Calls block, and a change of users or roles may be repeated. Member IDs are unsigned and decimal.
 */
public final class EtcdAdmin implements AutoCloseable {

    /** The key names of some thousand clusters exceed gRPC's default of 4 MiB. */
    private static final int LARGEST_ANSWER_BYTES = 256 << 20;

    /** This is {@code options { no_password: true }} of etcd's {@code AuthUserAddRequest}, which jetcd's stubs lack. */
    private static final UnknownFieldSet NO_PASSWORD = UnknownFieldSet.newBuilder()
            .addField(
                    3,
                    UnknownFieldSet.Field.newBuilder()
                            .addLengthDelimited(ByteString.copyFrom(new byte[] {8, 1}))
                            .build())
            .build();

    /** A member that has never run has an empty name and no client URL. */
    public record Listed(String id, String name, String peerUrl, Optional<String> clientUrl, boolean learner) {}

    public record Members(String clusterId, List<Listed> all) {}

    private final String url;
    private final Duration timeout;
    private final MemberSession session;

    /** Connects to nothing yet. The timeout applies to each request. */
    public EtcdAdmin(String url, EtcdAccess access, Duration timeout, Ticker ticker) {
        this.timeout = timeout;
        session = new EtcdAdmission(access).open(url, ticker);
        this.url = url;
    }

    public String url() {
        return url;
    }

    public Members members() throws IOException {
        var list = call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
        return new Members(
                Long.toUnsignedString(list.getHeader().getClusterId()),
                list.getMembersList().stream()
                        .map(member -> new Listed(
                                Long.toUnsignedString(member.getID()),
                                member.getName(),
                                member.getPeerURLs(0),
                                member.getClientURLsList().stream().findFirst(),
                                member.getIsLearner()))
                        .toList());
    }

    public void addLearner(String peerUrl) throws IOException {
        call(
                ClusterGrpc.getMemberAddMethod(),
                MemberAddRequest.newBuilder()
                        .addPeerURLs(peerUrl)
                        .setIsLearner(true)
                        .build());
    }

    /** With authentication on, etcd before 3.5.28 accepts this only on its leader. */
    public void promote(String id) throws IOException {
        call(
                ClusterGrpc.getMemberPromoteMethod(),
                MemberPromoteRequest.newBuilder()
                        .setID(Long.parseUnsignedLong(id))
                        .build());
    }

    public void remove(String id) throws IOException {
        call(
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder()
                        .setID(Long.parseUnsignedLong(id))
                        .build());
    }

    /** Only etcd's leader accepts this. */
    public void moveLeader(String id) throws IOException {
        call(
                MaintenanceGrpc.getMoveLeaderMethod(),
                MoveLeaderRequest.newBuilder()
                        .setTargetID(Long.parseUnsignedLong(id))
                        .build());
    }

    public List<String> alarms() throws IOException {
        return call(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance()).getAlarmsList().stream()
                .map(alarm -> alarm.getAlarm().name())
                .distinct()
                .toList();
    }

    /** @param prefix ends with a slash */
    public List<String> keys(String prefix) throws IOException {
        var request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(end(prefix))
                .setKeysOnly(true);
        return call(KVGrpc.getRangeMethod(), request.build()).getKvsList().stream()
                .map(found -> found.getKey().toStringUtf8())
                .toList();
    }

    /** Returns an empty text for a key that does not exist. */
    public String value(String key) throws IOException {
        return get(key).map(found -> found.getValue().toStringUtf8()).orElse("");
    }

    /** Empty unless the key exists and is bound to a lease. */
    public Optional<String> leasedValue(String key) throws IOException {
        return get(key).filter(found -> found.getLease() != 0)
                .map(found -> found.getValue().toStringUtf8());
    }

    private Optional<KeyValue> get(String key) throws IOException {
        var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
        return call(KVGrpc.getRangeMethod(), request.build()).getKvsList().stream()
                .findFirst();
    }

    /** etcd 3.4 has no request for this, but its refusal of an unknown user tells. */
    public boolean authenticates() throws IOException {
        try {
            return callUnless(
                            "authentication is not enabled",
                            AuthGrpc.getAuthenticateMethod(),
                            AuthenticateRequest.newBuilder()
                                    .setName("matriarch-probe")
                                    .build())
                    .isPresent();
        } catch (IOException refused) {
            if (String.valueOf(refused.getMessage()).contains("authentication failed")) {
                return true;
            }
            throw refused;
        }
    }

    public void enableAuthentication() throws IOException {
        call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    }

    public List<String> users() throws IOException {
        return List.copyOf(call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
                .getUsersList());
    }

    /** Returns a test for the keys that the roles of this user permit it to write. */
    public Predicate<String> writableBy(String user) throws IOException {
        var roles = call(
                        AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName(user).build())
                .getRolesList();
        if (roles.contains("root")) {
            return _ -> true;
        }
        var permissions = new ArrayList<Permission>();
        for (var role : roles) {
            permissions.addAll(call(
                            AuthGrpc.getRoleGetMethod(),
                            AuthRoleGetRequest.newBuilder().setRole(role).build())
                    .getPermList());
        }
        return key -> permissions.stream()
                .anyMatch(
                        one -> one.getPermType() != Permission.Type.READ && covers(one, ByteString.copyFromUtf8(key)));
    }

    private static boolean covers(Permission permission, ByteString key) {
        var order = ByteString.unsignedLexicographicalComparator();
        var end = permission.getRangeEnd();
        return end.isEmpty()
                ? key.equals(permission.getKey())
                : order.compare(permission.getKey(), key) <= 0 && (end.equals(end("")) || order.compare(key, end) < 0);
    }

    /** Whether this user exists and has the role of the same name. */
    public boolean hasOwnRole(String user) throws IOException {
        return callUnless(
                        "user name not found",
                        AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName(user).build())
                .filter(found -> found.getRolesList().contains(user))
                .isPresent();
    }

    /** Adds a user that only a certificate identifies. */
    public void addUser(String user) throws IOException {
        callUnless(
                "already exists",
                AuthGrpc.getUserAddMethod(),
                AuthUserAddRequest.newBuilder()
                        .setName(user)
                        .setUnknownFields(NO_PASSWORD)
                        .build());
    }

    public void addUser(String user, Secret password) throws IOException {
        callUnless(
                "already exists",
                AuthGrpc.getUserAddMethod(),
                AuthUserAddRequest.newBuilder()
                        .setName(user)
                        .setPassword(password.value())
                        .build());
    }

    public void addRole(String role) throws IOException {
        callUnless(
                "already exists",
                AuthGrpc.getRoleAddMethod(),
                AuthRoleAddRequest.newBuilder().setName(role).build());
    }

    /** @param prefix ends with a slash, or is empty for all keys */
    public void permit(String role, String prefix, boolean writes) throws IOException {
        var permission = Permission.newBuilder()
                .setPermType(writes ? Permission.Type.READWRITE : Permission.Type.READ)
                .setKey(ByteString.copyFromUtf8(prefix.isEmpty() ? "\0" : prefix))
                .setRangeEnd(end(prefix));
        call(
                AuthGrpc.getRoleGrantPermissionMethod(),
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(permission)
                        .build());
    }

    public void grantOwnRole(String user) throws IOException {
        call(
                AuthGrpc.getUserGrantRoleMethod(),
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser(user)
                        .setRole(user)
                        .build());
    }

    private static ByteString end(String prefix) {
        return ByteString.copyFromUtf8(prefix.isEmpty() ? "\0" : prefix.replaceFirst("/$", "0"));
    }

    private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) throws IOException {
        return ask((channel, limit) -> send(channel, limit, method, request));
    }

    /** Empty if etcd refuses with the expected words, which keeps the connection open. */
    private <Q, A> Optional<A> callUnless(String expected, MethodDescriptor<Q, A> method, Q request)
            throws IOException {
        return ask((channel, limit) -> {
            try {
                return Optional.of(send(channel, limit, method, request));
            } catch (StatusRuntimeException refused) {
                if (String.valueOf(refused.getMessage()).contains(expected)) {
                    return Optional.empty();
                }
                throw refused;
            }
        });
    }

    private static <Q, A> A send(Channel channel, Duration limit, MethodDescriptor<Q, A> method, Q request) {
        var options = CallOptions.DEFAULT
                .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS)
                .withMaxInboundMessageSize(LARGEST_ANSWER_BYTES);
        return ClientCalls.blockingUnaryCall(channel, method, options, request);
    }

    private <T> T ask(BiFunction<Channel, Duration, T> call) throws IOException {
        try {
            return session.ask(timeout, call).orElseThrow(() -> new IOException("etcd has no such member"));
        } catch (EtcdFailure failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    @Override
    public void close() {
        session.close();
    }
}
