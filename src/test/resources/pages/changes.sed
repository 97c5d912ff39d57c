# What PageCommandsTest changes in the pages' commands and files, and why.

# Left out.
/^pip install /d                      # .ci/newcomer runs it.
/\bmvn |target\/\S+\.jar/d            # "mvn verify" tests the program, and builds the projects of docs/examples.
/^curl -O https:/,$d                  # It takes 170 MB from the Internet, and most of a day.
/wikitext-2|\/gpt2-/d                 # It downloads GPT-2 and its text. Gpt2ExampleTest trains a smaller model.
/\.ci\/bench /d                       # They take from minutes to hours, and a machine to themselves.
/^python3 src\/bench\//d              # It needs Tiny Shakespeare, which is not in the project.
/^laconic join .* --continue /d       # It needs a finished run. TrainLongerTest runs it.
/^laconic (join|stop) --invitation /d # They need machines with these addresses. test_takeover.py runs them.
/^laconic (status|logs|stop|token|remove)\b/d # They need a run that is under way. test_tokens.py and test_trackers.py run them.
/^(kubectl|helm|docker|pip wheel) /d  # They need a cluster or a registry. test_kubernetes.py runs them, with buildah for docker.
/^laconic try\b/d                     # They take minutes. test_try.py runs the demonstration and a script.
/^laconic kept --remove /d            # Its run is only an example. RunChoiceTest runs it.
/ # zsh$/d                            # It is for another shell.
/^HTTPS_PROXY=/d                      # Its proxy is only an example.

# Shorter, because they take a minute or more.
s/\b1\.\.100\b/1..3/
s/rounds = 2000/rounds = 200/
s/stop.rounds = 1000/stop.rounds = 20/
s/(laconic_example\.py) 0\.35/\1/
s/at = ([27])0s, back = ([49])0s/at = \100s, back = \200s/
s/run\.epochs\(10\)/run.epochs(2)/
s/ --install / /
s/workers=8/workers=2/
s/sweep mine\.conf/& --set stop.rounds=100/
s/run .*lossy-link\.conf/& --set stop.rounds=20/
s/devices\.conf/& --set stop.gap=0.7/
s/(reproduce faults)$/\1-diana/
s/(bench \w+) .*/\1 1000/

# Other machines are processes here, and terminals are jobs.
s/--invite 10\.0\.0\.1:/--invite 127.0.0.1:/ # Links on the loopback are not measured, which saves seconds.
s/^laconic join --invite [^#]*/& >invited \& /
s/^(laconic join --token TOKEN|LACONIC_TOKEN=… laconic join) ([^#]*)/for machine in 1 2; do laconic join --token $(token) \2 \& done; wait /
s/^laconic join --server 10[^#]*/for machine in 1 2 3; do & \& done; wait /
s/(node --config \S+)( +#.*)?$/\1 \&/
s,/etc/laconic/tls|/srv/scripts,$PWD,

# What the reader copies, and waits for.
s/NUMBER/$(number)/
s/^curl .* # after its end$/laconic runs first --cluster 127.0.0.1:2551; &/
