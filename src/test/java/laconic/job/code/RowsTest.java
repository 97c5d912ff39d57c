package laconic.job.code;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each text is a file's name, a space, and its content. */
class RowsTest {

    private static boolean mayHoldRows(String file) {
        return Rows.mayBeIn(file.split(" ", 2)[0], file.split(" ", 2)[1]);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a.json [{\"age\": 61, \"lr\": 1}]",
                "a.json {\"age\": 61}\n{\"age\": 34}\n",
                "a.json {\"age\": [61, 34], \"ill\": [1, 0]}",
                "a.json {\"ann\": 1, \"bob\": 0}",
                "a.json {\"seed\": 1, \"data\": [{\"age\": 61}]}",
                "a.json {\"x\": {\"model\": \"T\"}, \"y\": {\"model\": \"A\"}}",
                "patients/ann.json {\"path\": \"ann.png\", \"ill\": 1}",
                "configs/splits.json {\"train\": [\"ann\"], \"test\": [\"bob\"]}",
                "a.yaml # site A\n---\n- age: 61\n",
                "a.yaml p1: 61\np2: 34\n",
                "a.yaml age: 61\n---\nage: 34\n",
                "a.yaml names:\n  - Ann\n  - Bob\n",
                "rows.yaml ann: 1\nbob: 0\n",
                "conf/a.yaml lr: 1\npatients:\n  - Ann\n",
                "conf/a.yaml {ann: {age: 61}, bob: {age: 34}, cy: {age: 5}, di: {age: 7}}",
                "conf/patients.yaml ann:\n  age: 61\nbob:\n  age: 34\n",
                "a.toml [[x]]\nage = 61\n[[x]]\nage = 34\n",
                "a.cfg age,ill\n61,1\n",
                "a.yaml ann: 1\nbob: 0\ncy: 1\ndi: 1\n",
                "a.yaml name: Ann\nage: 61\n",
                "conf/a.yaml bmi: [21, 34, 25, 19, 28, 31, 22, 27]",
                "a.yaml lr: 1\nx: [{age: 61, ill: 1}, {age: 34, ill: 0}]",
                "a.json {\"lr\": 1, \"x\": [{\"bmi\": 21}, {\"bmi\": 34}, {\"bmi\": 25}, {\"bmi\": 19}]}",
                "a.yaml lr: 1\nx: {p1: 21, p2: 34, p3: 25, p4: 19}"
            })
    void rows(String file) {
        assertThat(mayHoldRows(file)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a.yaml ",
                "a.yaml label: plain # a, b\n",
                "a.yaml hidden: [64, 64]\nsteps: 10\n",
                "a.yaml train:\n  batch_size: 8\nval:\n  batch_size: 16\n",
                "a.yaml callbacks:\n  - class_path: a.B\n    init_args: {n: 1}\n  - class_path: a.C\n    init_args: {n: 2}\n",
                "data.yaml path: ${oc.env:DATA,data}\n",
                "conf/data/mnist.yaml name: mnist\ntrain: {size: [28, 28]}\nval: {size: 28}\n",
                "conf/wandb/default.yaml project: shop\ntags: [a, b]\n",
                "a.json {\"learningRate\": 0.1, \"sizes\": [1, 2]}",
                "settings.json {\"factor\": 2}",
                "ds.json {\"train_batch_size\": \"auto\", \"fp16\": {\"enabled\": true}, \"bf16\": {\"enabled\": false}}",
                "a.ini [shop]\n; a, b\nfactor = 2\n",
                "a.yaml lr: 1\nnet: [{out_channels: 8}, {out_channels: 16}, {out_channels: 32}, {out_channels: 64}]",
                "a.yaml lr: 1\nflips: [{name: a, p: 1}, {name: b, p: 1}, {name: c, p: 1}, {name: d, p: 1}]",
                "a.yaml lr: 1\ninputs: {age: numeric, sex: category}",
                "conf/model/a.yaml foo: 1\nbar: 2\nbaz: 3\nqux: 4\n",
                "a.gin import shop\ntrain.lr = 0.1\n"
            })
    void settings(String file) {
        assertThat(mayHoldRows(file)).isFalse();
    }

    @Test
    void noSignOfSettingsCarriesATable() {
        for (String row : new String[] {"  - {age: %d}\n", "  p%d: 1\n", "  - %d\n"}) {
            String rows = IntStream.range(0, 70).mapToObj(row::formatted).collect(Collectors.joining());
            assertThat(mayHoldRows("config.yaml lr: 1\nx:\n" + rows)).as(row).isTrue();
        }
    }

    @Test
    void aRecipeMayListManyModules() {
        assertThat(mayHoldRows("recipe.yaml lr: 1\ntarget_modules:\n" + "  - q_proj\n".repeat(200)))
                .isFalse();
    }
}
