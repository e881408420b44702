package packaging

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/futago/futago/internal/test/tier"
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

// TestSetupPair declares both managers in advance, and then lets a third host take their address.
func TestSetupPair(t *testing.T) {
	tier.Lab(t)
	_, bin := bootHosts(t, map[string][]int{"a": {10}, "b": {11}, "other": {1}})
	const (
		flags  = " --pair-file /pair --profile vm --targets 192.168.56.1 --floating 192.168.56."
		create = "futago setup create --name p --isolation --accept-split-brain --admin-password-file - --address 192.168.56.10" + flags
		join   = "futago setup join --pair-with 192.168.56.10 --address 192.168.56.11" + flags + "20/24"
	)
	run := func(host string, secret int, script, want string) {
		out, err := inHost(t, bin, host, fmt.Sprintf("printf %%064d %d >/pair; %s; echo exit $?", secret, script), "a long password\n")
		if !regexp.MustCompile("(?s)" + want).MatchString(out) {
			t.Errorf("%s: %v\n%s", script, err, out)
		}
	}
	run("a", 1, create+"1/24", "another host has 192.168.56.1:.*exit [1-9]")
	var second sync.WaitGroup
	second.Go(func() {
		run("b", 2, join, "has another secret.*exit [1-9]")
		run("b", 1, join+" && futago status", "member b.*exit 0")
	})
	run("a", 1, create+"20/24", "member a.*exit 0")
	second.Wait()
	run("a", 1, create+"20/24", "unchanged.*exit 0")
	run("b", 1, join, "unchanged.*exit 0")

	for _, step := range []struct{ host, status string }{
		{"b", `FULL`},
		{"a", `(?s)SURVIVES-ONE.*192\.168\.56\.20 is down whenever manager b leads`},
	} {
		await(t.Context(), t, "the status is "+step.status, func() bool {
			out, _ := inHost(t, bin, step.host, "futago status", "")
			return regexp.MustCompile(step.status).MatchString(out)
		})
		run(step.host, 1, "sed -i s/56.20/56.1/ /etc/futago/futago.toml && systemctl restart futago", "exit 0")
	}
	await(t.Context(), t, "the taken address is reported", func() bool {
		_, err := inHost(t, bin, "a", "futago alerts | grep address-taken && futago status --check 2>&1 >/dev/null | grep 'another host has'", "")
		return err == nil
	})
}

// TestSetupResumes lets the service fail once, and then repeats the command.
func TestSetupResumes(t *testing.T) {
	tier.Lab(t)
	_, bin := bootHosts(t, map[string][]int{"a": {10}})
	const (
		create  = "futago setup create --name p --fence --profile vm --address 192.168.56.10 --admin-password-file -"
		dropIn  = "/etc/systemd/system/futago.service.d"
		breakIt = "mkdir -p " + dropIn + "; printf '[Service]\\nExecStartPre=/bin/sh -c \"echo no luck; false\"\\n' >" + dropIn + "/x.conf; systemctl daemon-reload"
		repair  = "rm " + dropIn + "/x.conf; systemctl daemon-reload; systemctl restart futago"
	)
	run := func(script, want string) {
		t.Helper()
		out, err := inHost(t, bin, "a", script+"; echo exit $?", "a long password\n")
		if !regexp.MustCompile("(?s)" + want).MatchString(out) {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
	}
	run(breakIt+"; "+create, "no luck.*run the same command again.*exit [1-9]")
	run(repair, "exit 0")
	await(t.Context(), t, "the manager leads", func() bool {
		out, _ := inHost(t, bin, "a", "futago status", "")
		return regexp.MustCompile(`Leader +a`).MatchString(out)
	})
	run("futago setup", "no admin yet.*exit [1-9]")
	run(create+" && futago users", "Adding the admin.*member a.*admin.*exit 0")
	run(create, "unchanged.*exit 0")
	run(strings.TrimSuffix(create, "-")+"/deleted", "unchanged.*exit 0") // provisioning may have removed the password file
}

// TestSetupGrows starts on one virtual machine, and adds a host that inherits its settings.
func TestSetupGrows(t *testing.T) {
	tier.Lab(t)
	_, bin := bootHosts(t, map[string][]int{"a": {10}, "b": {11}})
	run := func(host, script, want string) string {
		t.Helper()
		out, err := inHost(t, bin, host, script, "a long password\n")
		found := regexp.MustCompile("(?s)" + want).FindString(out)
		if err != nil || found == "" {
			t.Fatalf("%s: %v, want %q in:\n%s", script, err, want, out)
		}
		return found
	}
	const virtual = "mkdir /vm; ln -s /bin/true /vm/systemd-detect-virt; PATH=/vm:$PATH "
	run("a", virtual+"futago setup create --name p --address 192.168.56.10 --floating 192.168.56.20/24 --admin-password-file -", "(--profile vm)")
	run("a", "futago status", "one host, with no redundancy")
	invitation := run("b", "futago setup witness --name p --address 192.168.56.11", `fgw1\.\S+`)
	run("a", "futago witness move --to "+invitation, "To add the second manager")
	token := run("a", "futago token join", `fgj1\.\S+`)
	run("b", "futago setup join --address 192.168.56.11 --token "+token, "https://192.168.56.20:7700/")
	run("b", "cat /etc/futago/futago.toml", "profile = .vm.")
	await(t.Context(), t, "the cluster is FULL", func() bool {
		_, err := inHost(t, bin, "b", "futago status --check", "")
		return err == nil
	})
}
