package manager_test

import (
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/test/browsertest"
	"github.com/futago/futago/internal/test/tier"
)

// TestConsoleDemo takes the README's screenshots, and inspects the demo's displays.
func TestConsoleDemo(t *testing.T) {
	c, out := &consoleSite{Browser: browsertest.New(t), t: t}, &logBuffer{}
	demo := exec.CommandContext(t.Context(), rig.Binary(t), "demo", "--net", "127.251.7")
	demo.Stdout = out
	demo.Stderr = out
	demo.Cancel = func() error { return demo.Process.Signal(syscall.SIGTERM) }
	if err := demo.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = demo.Wait() }) // it ends by a signal
	account := regexp.MustCompile(`(?s)Console +(\S+)/ .*User +(\S+) +Password +(\S+)`)
	for deadline := time.Now().Add(3 * time.Minute); !account.MatchString(out.String()); time.Sleep(time.Second) {
		if time.Now().After(deadline) {
			tier.Missedf(t, "the demo did not start: %s", out)
		}
	}
	found := account.FindStringSubmatch(out.String())
	c.signIn(found[1], found[2], found[3])
	c.See("#alerts", "tok-db01")
	for name, fields := range map[string]string{
		"wall":   `title: "Operations", on: "ALL"`,
		"status": `title: "Example Shop", services: [{name: "Web shop", on: "TOKYO-WEB"}, {name: "Orders", on: "TOKYO-DB"}]`,
	} {
		c.Until(fmt.Sprintf(`ui.api("PUT", "/api/v1/displays/%s", {name: %[1]q, %s}).then(() => ui.api("GET", "/api/v1/displays/%[1]s/link")).then(r => !!(window.path = r.reply.path))`, name, fields))
		c.inspectAll("demo-"+name, strings.Trim(c.Eval("path"), `"`))
		c.Open(c.base + "/")
	}
	c.Eval(`fetch("/part/checklist?hide")`)
	c.inspectAll("demo-node", "/nodes/tok-db01?range=24h")
	c.inspectAll("demo-overview", "/")
}
