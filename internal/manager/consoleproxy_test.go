package manager_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/test/browsertest"
)

const statusProxyConfig = `daemon off; pid pid; error_log stderr notice; events {}
http {
	access_log off;
	client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
	server { listen 127.0.0.1:%d; %s }
}`

// TestConsoleStatusPageBehindNginx publishes a status page by the manual's recipe.
func TestConsoleStatusPageBehindNginx(t *testing.T) {
	c := newSingleHost(t, browsertest.New(t))
	proxy := monitoringtest.NewPeer(t)
	const page = `{"name":"public","title":"Example Shop","note":%q,"services":[{"name":"Web shop","on":"shop"}]}`
	c.admin.do(200, "PUT", "repository", `{"nodes":[{"id":"shop","platform":"linux","addresses":["127.0.0.1"]}]}`, "Content-Type", "application/json")
	c.admin.do(200, "PUT", "displays/public", fmt.Sprintf(page, "Orders are slow."))
	link := replyOf[display.Link](c.admin, "displays/public/link").Path

	manual, err := os.ReadFile("../../docs/guide/recipes.md")
	c.admin.s.must(err)
	_, recipe, _ := strings.Cut(string(manual), "```nginx\n")
	recipe, _, _ = strings.Cut(recipe, "```")
	recipe = strings.NewReplacer("https://192.0.2.10:7700", c.base, "/display/public?key=KEY", link).Replace(recipe)
	if strings.Count(recipe, "proxy_pass "+c.base) != strings.Count(recipe, "proxy_pass") {
		t.Fatalf("the recipe names another host: %s", recipe)
	}
	config := fmt.Appendf(nil, statusProxyConfig, proxy.Port, recipe)
	c.admin.s.must(os.WriteFile(filepath.Join(proxy.Dir, "config"), config, 0o644)) // nginx runs as another user
	proxy.Serve("start worker process", "nginx -p $PWD -c $PWD/config -e stderr")
	c.admin.do(200, "PUT", "monitors/port", fmt.Sprintf(`{"name":"port","on":"shop","every":"1s","tcp":{"port":%d}}`, proxy.Port))
	c.admin.await("monitor-status?on=shop", `"priority":"ok"`)

	// The page renews after a second instead of 30.
	c.Call("Page.addScriptToEvaluateOnNewDocument", `{"source":"{ const wait = setTimeout; setTimeout = (f, ms) => wait(f, ms === 30000 ? 1000 : ms) }"}`)
	c.base = fmt.Sprint("http://127.0.0.1:", proxy.Port)
	c.Open(c.base + "/")
	c.See(".notes", "Orders are slow.")
	c.admin.do(200, "PUT", "displays/public", fmt.Sprintf(page, "Orders are fast again."))
	c.See(".notes", "Orders are fast again.")
	c.See(".headline", "All services are operational.")
	c.See(".days-axis", "100%")
	_, key, _ := strings.Cut(link, "key=")
	if strings.Contains(c.Eval("document.documentElement.outerHTML"), key) {
		t.Error("a visitor sees the key")
	}
	c.inspectAll("proxied-status", "/")
}
