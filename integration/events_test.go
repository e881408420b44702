package integration_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// rsyslogOfTheManual returns the manual's lines for TLS, with the lab's addresses and CA.
func (s *site) rsyslogOfTheManual() string {
	page, err := os.ReadFile("../docs/guide/events.md")
	s.must(err)
	block := regexp.MustCompile("(?s)```\n(global\\(DefaultNetstreamDriverCAFile.*?)```").FindSubmatch(page)
	if block == nil {
		s.t.Fatal("docs/guide/events.md has no lines for rsyslog over TLS")
	}
	return strings.NewReplacer(
		"192.0.2.11", s.Lab.Addr("a").String(), "192.0.2.12", s.Lab.Addr("b").String(), "/etc/rsyslog.d/futago-ca.crt", s.receiver("a").CAFile,
	).Replace(string(block[1]))
}

// The managers have addresses and no names, as after futago setup.
func TestEvents_RsyslogOverTLS(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := clientSite(t)
	host, dir := s.Lab.Host("d1"), t.TempDir()
	socket, conf := filepath.Join(dir, "log"), filepath.Join(dir, "rsyslog.conf")
	input := fmt.Sprintf("global(workDirectory=%q)\nmodule(load=\"imuxsock\" sysSock.use=\"off\")\ninput(type=\"imuxsock\" socket=%q)\n", dir, socket)
	s.must(os.WriteFile(conf, []byte(input+s.rsyslogOfTheManual()), 0o600))
	rsyslog, err := host.Start(t.Context(), lab.Proc{Path: "rsyslogd", Args: []string{"-n", "-f", conf, "-i", filepath.Join(dir, "pid")}})
	s.must(err)
	defer func() { s.must(rsyslog.Kill9()) }()
	s.require(20*time.Second, "rsyslog's socket", func() error {
		_, err := os.Stat(socket)
		return err
	})
	log := func(text string) {
		_, err := host.Run(t.Context(), lab.Proc{Path: "logger", Args: []string{"--socket", socket, "--tag", "fw", text}})
		s.must(err)
	}
	log("over TLS")
	s.both("over TLS", futago.KindSyslog, futago.TransportTLS)

	// The same sender then gets chatty.
	rule := filepath.Join(dir, "rule.yaml")
	s.must(os.WriteFile(rule, []byte("{name: chatter, discard: true, event: {pattern: deny}}"), 0o600))
	_, err = s.Run("a", "--dir", s.Path("a"), "rule", "set", rule)
	s.must(err)
	for i := range 3 {
		log(fmt.Sprint("deny ", i))
	}
	log("allow guest")
	s.both("allow guest", futago.KindSyslog, futago.TransportTLS)
	for command, want := range map[string]string{
		"rule list":               `chatter .* \(3 discarded\)`,
		"event senders":           `hour +\d+ +100% +` + s.Lab.Addr("d1").String(),
		"events fw --csv":         `^\x{FEFF}id,time,.*\n.*fw: over TLS.*\n.*fw: allow guest.*\n?$`,
		"events fw NOT TLS --all": `^ID .*\n.*fw: allow guest\n?$`,
	} {
		got, err := s.Run("b", append([]string{"--dir", s.Path("b")}, strings.Fields(command)...)...)
		if err != nil || !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("futago %s: got %q, %v", command, got, err)
		}
	}
	s.same()
}
