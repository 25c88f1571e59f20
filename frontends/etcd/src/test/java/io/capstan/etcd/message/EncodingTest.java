package io.capstan.etcd.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.json.JsonText;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncodingTest {
    private static Bytes hex(String digits) {
        return Bytes.wrap(HexFormat.of().parseHex(digits));
    }

    @Test
    void aNegativeNumberTakesTenBytesAndZeroNone() {
        Kv.PutRequest put = Kv.PutRequest.of(Bytes.utf8("a"), Bytes.EMPTY, -1);
        assertThat(Protobuf.encode(put).hex()).isEqualTo("0a016118ffffffffffffffffff01");
        assertThat(Protobuf.decode(Kv.PutRequest.class, Protobuf.encode(put))).isEqualTo(put);
    }

    @Test
    void nestedMessagesOfAnyLengthComeBack() {
        for (int length : List.of(0, 120, 125, 128, 16_380, 20_000)) {
            KeyValue kv = new KeyValue(Bytes.utf8("k"), 1, 2, 3, Bytes.wrap(new byte[length]), 4);
            Kv.RangeResponse response =
                    new Kv.RangeResponse(Header.at(0), List.of(kv, kv), true, 2);
            assertThat(Protobuf.decode(Kv.RangeResponse.class, Protobuf.encode(response)))
                    .isEqualTo(response);
        }
    }

    @Test
    void unknownFieldsAreSkippedAndEnumsMayBePacked() {
        Watch.CreateRequest request =
                Protobuf.decode(Watch.CreateRequest.class, hex("f80107" + "2a020100" + "2809"));
        assertThat(request.filters())
                .containsExactly(
                        Watch.Filter.NODELETE, Watch.Filter.NOPUT, Watch.Filter.UNRECOGNIZED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0a",
                "0a0561",
                "0801",
                "00",
                "18ffffffffffffffffffff01",
                "0affffffffffffffffff01",
                "7b",
                "7901"
            })
    void malformedProtobufIsRefused(String digits) {
        assertThatThrownBy(() -> Protobuf.decode(Kv.PutRequest.class, hex(digits)))
                .isInstanceOf(MalformedDataException.class);
    }

    @Test
    void endlessNestingIsRefused() {
        Bytes nested = Bytes.EMPTY;
        for (int depth = 0; depth < 2000; depth++)
            nested = new ProtobufWriter(8).delimited(depth % 2 == 0 ? 4 : 2, nested).bytes();
        Bytes request = nested;
        assertThatThrownBy(() -> Protobuf.decode(Kv.TxnRequest.class, request))
                .hasMessageContaining("depth");
    }

    @Test
    void damagedBytesGiveAMessageOrAreRefused() {
        Kv.RequestOp put = Kv.RequestOp.of(Kv.PutRequest.of(Bytes.utf8("a"), Bytes.utf8("b"), 5));
        Bytes sound =
                Protobuf.encode(
                        new Kv.TxnRequest(
                                List.of(Kv.Compare.createdAt(Bytes.utf8("a"), 300)),
                                List.of(put),
                                List.of(put)));
        Random random = new Random(1);
        int refused = 0;
        for (int round = 0; round < 5000; round++) {
            byte[] damaged = sound.toArray();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            try {
                Protobuf.decode(Kv.TxnRequest.class, Bytes.wrap(damaged));
            } catch (MalformedDataException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(1, 4999);
    }

    @Test
    void jsonTakesBothFormsOfNamesAndNumbers() {
        String text =
                "{\"key\":\"YQ==\",\"rangeEnd\":\"Yg==\",\"limit\":3,\"revision\":\"9007199254740993\",\"sort_order\":2,\"other\":[]}";
        assertThat(
                        JsonText.print(
                                        ProtoJson.write(
                                                ProtoJson.read(
                                                        Kv.RangeRequest.class,
                                                        JsonText.parse(text))))
                                .utf8())
                .isEqualTo(
                        "{\"key\":\"YQ==\",\"range_end\":\"Yg==\",\"limit\":\"3\",\"revision\":\"9007199254740993\",\"sort_order\":\"DESCEND\"}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[]",
                "{\"key\":1}",
                "{\"key\":\"a\"}",
                "{\"limit\":1.5}",
                "{\"sort_order\":\"UP\"}",
                "{\"keys_only\":1}"
            })
    void jsonOfTheWrongTypeIsRefused(String text) {
        assertThatThrownBy(() -> ProtoJson.read(Kv.RangeRequest.class, JsonText.parse(text)))
                .isInstanceOf(MalformedDataException.class);
    }
}
