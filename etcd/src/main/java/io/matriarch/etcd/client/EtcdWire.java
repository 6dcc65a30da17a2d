package io.matriarch.etcd.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.matriarch.etcd.client.EtcdTransaction.Condition;
import io.matriarch.etcd.client.EtcdTransaction.Operation;
import io.matriarch.etcd.client.EtcdTransaction.Stored;
import java.util.Optional;

/** Converts transactions to and from etcd's protobuf messages. */
public final class EtcdWire {

    private EtcdWire() {}

    public static TxnRequest request(EtcdTransaction transaction) {
        var request = TxnRequest.newBuilder();
        transaction.when().forEach(condition -> request.addCompare(compare(condition)));
        transaction.then().forEach(operation -> request.addSuccess(operation(operation)));
        transaction.otherwise().forEach(operation -> request.addFailure(operation(operation)));
        return request.build();
    }

    static EtcdTransaction.Answer answer(TxnResponse response) {
        return new EtcdTransaction.Answer(
                response.getSucceeded(),
                response.getResponsesList().stream()
                        .filter(ResponseOp::hasResponseRange)
                        .map(operation -> stored(operation.getResponseRange()))
                        .toList(),
                response.getHeader().getRevision());
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static Compare compare(Condition condition) {
        var compare = Compare.newBuilder().setResult(Compare.CompareResult.EQUAL);
        return switch (condition) {
            case Condition.Unchanged(var key, var modRevision) ->
                compare.setKey(bytes(key))
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(modRevision)
                        .build();
            case Condition.HasValue(var key, var value) ->
                compare.setKey(bytes(key))
                        .setTarget(Compare.CompareTarget.VALUE)
                        .setValue(bytes(value))
                        .build();
        };
    }

    private static RequestOp operation(Operation operation) {
        return switch (operation) {
            case Operation.Read(var key) ->
                RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(bytes(key)))
                        .build();
            case Operation.Write(var key, var value, var leaseId) ->
                RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(bytes(key))
                                .setValue(bytes(value))
                                .setLease(leaseId))
                        .build();
            case Operation.DeletePrefix(var prefix) ->
                RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(bytes(prefix))
                                .setRangeEnd(after(prefix)))
                        .build();
        };
    }

    /** The first key after all that begin with {@code prefix}. No byte of UTF-8 is 0xff, so the last one can be raised. */
    private static ByteString after(String prefix) {
        var end = bytes(prefix).toByteArray();
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }

    private static Optional<Stored> stored(RangeResponse range) {
        return range.getKvsList().stream().findFirst().map(EtcdWire::stored);
    }

    public static Stored stored(KeyValue kv) {
        return new Stored(kv.getValue().toStringUtf8(), kv.getModRevision(), kv.getLease());
    }
}
