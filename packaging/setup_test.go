package packaging

import (
	"regexp"
	"strings"
	"testing"
)

// TestSetupDialogue forms a cluster by dialogue, with wrong answers on the way.
func TestSetupDialogue(t *testing.T) {
	_, bin := bootHosts(t, map[string][]int{"a": nil, "b": nil})
	// Answers are separated by "|". The first four keep the host name, interface, address and time servers.
	const keep, password = "||||", "a long password"
	run := func(host, script, answers string, succeeds bool, want ...string) string {
		t.Helper()
		out, err := inHost(t, bin, host, script, strings.ReplaceAll(answers, "|", "\n")+"\n")
		for _, w := range want {
			if !strings.Contains(out, w) {
				t.Errorf("%s: %q is missing in:\n%s", script, w, out)
			}
		}
		if (err == nil) != succeeds {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
		return out
	}
	run("a", "ip address flush eth0 && ip address add 192.168.56.10/24 dev eth0", "", true)
	run("b", "ip address flush eth0 && ip address add 192.168.56.11/24 dev eth0 valid_lft 3600 preferred_lft 3600", "", true)

	run("a", "futago setup create --name p --third --admin-password-file -", "short", false, "5 characters")
	run("a", "futago setup", keep+"create", false, "cancelled")
	run("a", "test ! -e /etc/futago/futago.toml", "", true)

	out := run("b", "futago setup", keep+"witness|plant1", true, "192.168.56.11 is a DHCP")
	invitation := regexp.MustCompile(`fgw1\.\S+`).FindString(out)
	out = run("a", "futago setup",
		"a b||eth9||192.168.56.10|keep||found||plant1|mai|short|"+password+"|"+password+"||nonsense|"+invitation+"|192.168.56.100|192.168.56.100/24", true,
		"not a valid host name", `"eth9" does not exist`, "not a valid CIDR address", "type one of", "5 characters", "not valid here", "https://192.168.56.100:7700/")
	if strings.Contains(out, "DHCP") {
		t.Errorf("a static address causes a warning:\n%s", out)
	}
	const join = keep + "join|192.168.56.10|"
	run("b", "futago setup", join+"no|"+join+"yes|mai|a wrong password|"+join+"yes||"+password+"|192.168.56.100/24|", true,
		"not confirmed", "401", "member b", regexp.MustCompile(`Fingerprint: \S+`).FindString(out))
	await(t.Context(), t, "the cluster is FULL", func() bool {
		_, err := inHost(t, bin, "b", "futago status --check", "")
		return err == nil
	})
	run("b", "futago setup", "", false, "already a member")
}
