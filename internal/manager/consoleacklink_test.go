package manager_test

import (
	"fmt"
	"io"
	"mime/quotedprintable"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// TestConsoleAcknowledgesFromMail follows the links that a real mail server has received.
func TestConsoleAcknowledgesFromMail(t *testing.T) {
	c, smtp := newConsoleSite(t), monitoringtest.NewPeer(t)
	smtp.Serve("", "aiosmtpd -n -l 127.0.0.1:$PORT -c aiosmtpd.handlers.Mailbox box")
	const channel = `{"name":%[1]q,"language":%[1]q,"acknowledge":true,"console_url":%[2]q,
		"mail":{"servers":["127.0.0.1:%[3]d"],"from":"futago@example.com","to":["ann-%[1]s@example.com","bob-%[1]s@example.com"]}}`
	c.admin.await("status", newestVersion)
	for _, language := range []string{"en", "ja"} {
		c.admin.do(200, "PUT", "channels/"+language, fmt.Sprintf(channel, language, c.base, smtp.Port))
	}
	c.admin.do(200, "PUT", "routes/r", `{"name":"r","channels":["en","ja"],"group_wait":"0s","labels":{"team":"ops"}}`)
	c.admin.do(200, "POST", "/api/v2/alerts", `[{"labels":{"alertname":"DiskFull","team":"ops","instance":"tok-db01:9100","mountpoint":"/var/lib/postgresql"},"annotations":{"summary":"2% is left"}}]`)
	links, pattern := map[string]string{}, regexp.MustCompile(`(?s)X-RcptTo: (\S+)@example.com\s.*(/acknowledge\?link=\S+)`)
	c.admin.s.eventually("a mail for each recipient", func() error {
		paths, _ := filepath.Glob(smtp.Dir + "/box/new/*")
		for _, path := range paths {
			raw, err := os.ReadFile(path)
			c.admin.s.must(err)
			head, body, _ := strings.Cut(string(raw), "\n\n")
			text, err := io.ReadAll(quotedprintable.NewReader(strings.NewReader(body)))
			c.admin.s.must(err)
			found := pattern.FindStringSubmatch(head + "\n" + string(text))
			if found != nil {
				links[found[1]] = found[2]
			}
		}
		if len(links) < 4 {
			return fmt.Errorf("got %v", links)
		}
		return nil
	})
	c.admin.s.awaitEqual()
	c.Call("Network.clearBrowserCookies", "{}")
	c.inspectAll("acknowledge-en", links["ann-en"])
	c.inspectAll("acknowledge-ja", links["ann-ja"])

	c.Resize(390, 844)
	c.Open(c.base + links["bob-en"])
	c.seeExactly("h1", "DiskFull on tok-db01")
	c.See(".sub", "mountpoint=/var/lib/postgresql")
	c.Click("button", "")
	c.See("[role=status]", "Acknowledged by bob-en@example.com.")
	c.Inspect("phone-acknowledged")
	trail := c.admin.await("audit?who=link+en", `"outcome":"done"`)
	if !strings.Contains(trail, "sent to bob-en@example.com,") || strings.Contains(trail, "ann-en") {
		t.Errorf("the audit trail has %s", trail)
	}
}
