// Package browsertest drives a headless Chromium through its debugging protocol.
package browsertest

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/net/websocket"

	"github.com/futago/futago/internal/test/tier"
)

const patience = time.Minute

// Browser is one tab.
type Browser struct {
	t  *testing.T
	ws *websocket.Conn
	id int
}

func (b *Browser) must(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func poll(done func() bool) bool {
	for deadline := time.Now().Add(patience); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}

// New starts a browser until the test ends. It skips the test unless FUTAGO_SCREENSHOTS is set.
func New(t *testing.T) *Browser {
	t.Helper()
	if os.Getenv("FUTAGO_SCREENSHOTS") == "" {
		tier.Elsewhere(t, "make test-console")
	}
	return Start(t)
}

// Start is [New] for a test that the lab tier runs too. It skips the test where there is no Chromium.
func Start(t *testing.T) *Browser {
	t.Helper()
	tier.Lab(t)
	if _, err := exec.LookPath("chromium"); err != nil {
		t.Skip("Chromium is not installed")
	}
	b, dir := &Browser{t: t}, t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	cmd := exec.CommandContext(ctx, "chromium", "--headless", "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run",
		"--disable-background-networking", "--disable-component-update", "--disable-sync", "--ignore-certificate-errors",
		"--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*", "--no-proxy-server", "--hide-scrollbars",
		"--remote-debugging-port=0", "--remote-allow-origins=*", "--window-size=1400,1000", "--user-data-dir="+dir, "about:blank")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	t.Cleanup(func() {
		cancel()
		_ = cmd.Wait()                                        // it was killed
		poll(func() bool { return os.RemoveAll(dir) == nil }) // its children still write for a moment
	})
	b.must(cmd.Start())
	var port string
	if !poll(func() bool {
		text, _ := os.ReadFile(filepath.Join(dir, "DevToolsActivePort"))
		port, _, _ = strings.Cut(string(text), "\n")
		return port != ""
	}) {
		tier.Missedf(t, "Chromium did not start")
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, "http://127.0.0.1:"+port+"/json/new?about:blank", http.NoBody)
	b.must(err)
	res, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	b.must(err)
	defer res.Body.Close()
	var tab struct{ WebSocketDebuggerURL string }
	b.must(json.NewDecoder(res.Body).Decode(&tab))
	b.ws, err = websocket.Dial(tab.WebSocketDebuggerURL, "", "http://127.0.0.1/")
	b.must(err)
	t.Cleanup(func() { _ = b.ws.Close() })
	b.Call("Page.enable", "{}")
	b.Call("Page.addScriptToEvaluateOnNewDocument", keepPlots)
	return b
}

// Call sends a command with parameters in JSON. The result is empty if the page navigated meanwhile.
func (b *Browser) Call(method, params string) json.RawMessage {
	b.t.Helper()
	b.id++
	b.must(b.ws.SetDeadline(time.Now().Add(patience)))
	b.must(websocket.Message.Send(b.ws, fmt.Sprintf(`{"id":%d,"method":%q,"params":%s}`, b.id, method, params)))
	for {
		var m struct {
			ID            int
			Method        string
			Result, Error json.RawMessage
		}
		b.must(websocket.JSON.Receive(b.ws, &m))
		switch {
		case m.Method == "Page.javascriptDialogOpening": // a form with an edit asks before the test leaves it
			b.must(websocket.Message.Send(b.ws, `{"id":0,"method":"Page.handleJavaScriptDialog","params":{"accept":true}}`))
		case m.ID != b.id:
		case m.Error == nil:
			return m.Result
		case bytes.Contains(m.Error, []byte("navigated")) || bytes.Contains(m.Error, []byte("context")):
			return json.RawMessage("{}")
		default:
			b.t.Fatalf("%s: %s", method, m.Error)
		}
	}
}

// Eval returns the value of a script as JSON, or nothing if it throws.
func (b *Browser) Eval(script string) string {
	b.t.Helper()
	quoted, err := json.Marshal(script)
	b.must(err)
	var r struct {
		Result struct{ Value json.RawMessage }
	}
	b.must(json.Unmarshal(b.Call("Runtime.evaluate", fmt.Sprintf(`{"expression":%s,"returnByValue":true,"awaitPromise":true}`, quoted)), &r))
	return string(r.Result.Value)
}

// Until repeats a script until its value is true.
func (b *Browser) Until(script string) {
	b.t.Helper()
	if !poll(func() bool {
		return b.Eval("document.readyState === 'complete' && !window.leaving && ("+script+")") == "true"
	}) {
		b.t.Fatalf("%s is not true on\n%s", script, b.Eval("location.href + document.body.innerText"))
	}
}

// Open loads a page.
func (b *Browser) Open(url string) {
	b.t.Helper()
	if strings.Contains(url, "#") {
		b.Open("about:blank") // a fragment of the current page would load nothing
	}
	b.Eval("window.leaving = true")
	b.Call("Page.navigate", fmt.Sprintf(`{"url":%q}`, url))
	b.Until("true")
}

// See waits for a text in an element.
func (b *Browser) See(selector, text string) {
	b.t.Helper()
	b.Until(fmt.Sprintf("[...document.querySelectorAll(%q)].some(e => e.textContent.includes(%q))", selector, text))
}

// Fill waits for a field and sets its value.
func (b *Browser) Fill(selector, value string) {
	b.t.Helper()
	b.Until(fmt.Sprintf("Object.assign(document.querySelector(%q), {value: %q}).dispatchEvent(new Event('input'))", selector, value))
}

// Click waits for an element that has a text, and clicks it once.
func (b *Browser) Click(selector, text string) {
	b.t.Helper()
	b.Until(fmt.Sprintf("([...document.querySelectorAll(%q)].find(e => e.textContent.includes(%q)).dispatchEvent(new MouseEvent('click', {bubbles: true, cancelable: true})), true)", selector, text))
}

// Resize sets the size of the viewport.
func (b *Browser) Resize(width, height int) {
	b.t.Helper()
	b.Call("Emulation.setDeviceMetricsOverride", fmt.Sprintf(`{"width":%d,"height":%d,"deviceScaleFactor":1,"mobile":false}`, width, height))
}

//go:embed overlap.js
var overlapScript string

// Overlaps returns the texts that are drawn over each other, as a JSON list.
func (b *Browser) Overlaps() string {
	b.t.Helper()
	return b.Eval(overlapScript)
}

// Inspect checks that the page fits the viewport's width and has no overlapping text, runs axe-core if FUTAGO_AXE names
// its script, and saves a screenshot in the directory FUTAGO_SCREENSHOTS, if that is set.
func (b *Browser) Inspect(name string) {
	b.t.Helper()
	if b.Eval("document.documentElement.scrollWidth > innerWidth") != "false" {
		b.t.Errorf("page %s is wider than the window", name)
	}
	overlaps := b.Overlaps()
	if overlaps != "[]" {
		b.t.Errorf("page %s has overlapping text: %s", name, overlaps)
	}
	if file := os.Getenv("FUTAGO_AXE"); file != "" {
		axe, err := os.ReadFile(file)
		b.must(err)
		b.Eval(string(axe))
		found := b.Eval(`axe.run().then(r => r.violations.filter(v => v.impact === "serious" || v.impact === "critical").map(v => v.id + ": " + v.nodes[0].html))`)
		if found != "[]" {
			b.t.Errorf("page %s: axe-core reports %s", name, found)
		}
	}
	dir := os.Getenv("FUTAGO_SCREENSHOTS")
	if dir == "" {
		return
	}
	var shot struct{ Data []byte }
	b.must(json.Unmarshal(b.Call("Page.captureScreenshot", "{}"), &shot))
	b.must(os.WriteFile(filepath.Join(dir, name+".png"), shot.Data, 0o600))
}
