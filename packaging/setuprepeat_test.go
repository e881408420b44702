package packaging

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/futago/futago/internal/test/tier"
)

// TestSetupRepeats runs each setup twice, as a provisioning tool does, and then with other arguments.
func TestSetupRepeats(t *testing.T) {
	tier.Lab(t)
	_, bin := bootHosts(t, map[string][]int{"a": {10}, "b": {11}, "c": {12}})
	run := func(host, script, want string) string {
		t.Helper()
		out, err := inHost(t, bin, host, script+"; echo exit $?", "")
		if !regexp.MustCompile("(?s)" + want).MatchString(out) {
			t.Fatalf("%s: %v, want %q in:\n%s", script, err, want, out)
		}
		return out
	}
	type result struct{ Effect, Cluster, Member, Invitation string }
	setUp := func(host, command, effect string) (r result) {
		t.Helper()
		out := run(host, command+" -o json 2>/dev/null", "exit 0")
		err := json.Unmarshal([]byte(out[:strings.LastIndex(out, "exit 0")]), &r)
		if err != nil || r.Effect != effect || r.Cluster != "p" {
			t.Fatalf("%s: %v, want the effect %s in:\n%s", command, err, effect, out)
		}
		return r
	}
	const (
		state  = "cat /etc/futago/futago.toml /var/lib/futago/pki/member.crt | sha256sum; systemctl show -p MainPID futago"
		signIn = "curl -fsk --noproxy '*' -u 'admin:a long password' https://192.168.56.10:7700/api/v1/whoami"
	)
	invitation := setUp("c", "futago setup witness --name p --address 192.168.56.12", "created").Invitation
	create := "futago setup create --name p --profile vm --address 192.168.56.10 --admin-password-file /pw --witness " + invitation
	run("a", `printf '\357\273\277a long password\r\n' >/pw`, "exit 0")
	setUp("a", create, "created")
	token := regexp.MustCompile(`fgj1\.\S+`).FindString(run("a", "futago token join", "exit 0"))
	join := "futago setup join --token " + token
	setUp("b", join+" --address 192.168.56.11", "created")

	before := run("a", state, "exit 0") + run("b", state, "exit 0")
	run("a", "echo another long password >/pw", "exit 0")
	setUp("a", create, "unchanged")
	setUp("b", join+" --address 192.168.56.11", "unchanged")
	run("b", join, "member b.*unchanged.*exit 0")
	run("a", create+" --admin mai", "user mai does not exist.*exit 0")
	run("a", signIn, "admin.*exit 0")

	run("c", join+" --address 192.168.56.12", "refused.*exit [1-9]")
	run("c", "seq -s '' 20 >/pw; futago setup create --name p --profile vm --address 192.168.56.12 --admin-password-file /pw --fence", "exit 0")
	foreign := regexp.MustCompile(`fgj1\.\S+`).FindString(run("c", "futago token join", "exit 0"))
	for _, c := range []struct{ host, command, want string }{
		{"a", create + " --name q", `name is "p"`},
		{"a", create + " --address 192.168.56.13", "its address is 192.168.56.10"},
		{"a", create + " --host-name other", `its host name is "a"`},
		{"a", create + " --floating 192.168.56.20/24", "its floating addresses"},
		{"a", create + " --profile fast", "its timing profile is vm"},
		{"a", create + " --ntp 192.168.56.1", "other time servers"},
		{"a", "futago setup create --name p --fence", "its third vote is https://192.168.56.12:7702"},
		{"a", join, "the token is for member b"},
		{"b", "futago setup create --name p", "it joined as member b"},
		{"b", "futago setup join --token " + foreign, "another cluster"},
	} {
		run(c.host, c.command, "already a member.*"+regexp.QuoteMeta(c.want)+".*exit 1")
	}
	after := run("a", state, "exit 0") + run("b", state, "exit 0")
	if after != before {
		t.Errorf("before:\n%safter:\n%s", before, after)
	}

	run("b", "systemctl stop futago; "+join, "not active.*exit 5")
}

// TestSetupRepeatsWithThirdMember resumes a create that was interrupted while it waited for another member.
func TestSetupRepeatsWithThirdMember(t *testing.T) {
	tier.Lab(t)
	_, bin := bootHosts(t, map[string][]int{"a": {10}, "w": {12}})
	run := func(host, script, want string) string {
		t.Helper()
		out, err := inHost(t, bin, host, script, "")
		found := regexp.MustCompile("(?s)" + want).FindString(out)
		if err != nil || found == "" {
			t.Fatalf("%s: %v, want %q in:\n%s", script, err, want, out)
		}
		return found
	}
	const (
		create  = "futago setup create --name p --third --profile vm --address 192.168.56.10 --admin-password-file /pw"
		started = "rm -f /out; " + create + " >/out 2>&1 </dev/null & until grep -qs Waiting /out; do sleep 0.1; done; "
	)
	run("a", "echo a long password >/pw; "+started+"kill $!; wait; cat /out", "Waiting")
	join := "futago setup join --address 192.168.56.12 --token " + run("a", started+"grep 'member w' /out", `fgj1\.\S+`)
	run("w", join, "member w")
	run("a", "until grep -q 'member a' /out; do sleep 0.1; done; "+create, "unchanged")
	run("w", join, "unchanged")
}
