package main

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/textfile"
)

// client connects to the managers named by flags, or else to this host's own
// over its local socket, which the data directory's owner may use without
// further credentials.
func (e *env) client() (*client.Client, error) {
	g := e.global
	cfg, err := e.clientConfig()
	if err != nil {
		return nil, err
	}
	if len(g.API) == 0 {
		socket := filepath.Join(g.Dir, manager.SocketName)
		if _, err := os.Stat(socket); err != nil {
			return nil, futago.Errorf(futago.CodeUnavailable, "no manager is running on this host: %v", err).
				WithAction("start it (systemctl start futago, or futago setup on a new host), give its directory with --dir, or name a manager with --api host:7700 or futago login")
		}
		cfg.Socket = socket
	}
	c, err := client.New(cfg)
	if err == nil {
		e.clients = append(e.clients, c)
	}
	return c, err
}

// withPorts completes the addresses of managers. One without a port means that of a manager, as in
// the other tools, and then 443 for a proxy.
func withPorts(addresses []string) (complete []string) {
	var proxies []string
	for _, a := range addresses {
		a = strings.TrimRight(strings.TrimPrefix(strings.TrimSpace(a), "https://"), "/")
		_, _, err := net.SplitHostPort(a)
		if err == nil || strings.Contains(a, "/") {
			complete = append(complete, a)
			continue
		}
		complete = append(complete, net.JoinHostPort(strings.Trim(a, "[]"), "7700"))
		proxies = append(proxies, a)
	}
	return append(complete, proxies...)
}

// clientConfig is what flags say of the managers.
func (e *env) clientConfig() (client.Config, error) {
	g := e.global
	token := strings.TrimSpace(textfile.TrimBOM([]byte(g.APIToken))) // usually from $(cat FILE)
	cfg := client.Config{Addresses: withPorts(g.API), Token: token, Timeout: e.timeout}
	if e.login != nil {
		cfg.CA = []byte(e.login.CA)
	}
	if g.CA != "" {
		pem, err := os.ReadFile(g.CA)
		if err != nil {
			return cfg, futago.Errorf(futago.CodeInvalid, "the CA file cannot be read").Wrap(err)
		}
		cfg.CA = []byte(textfile.TrimBOM(pem))
	}
	return cfg, nil
}

// call makes one request and prints its result with show, or as JSON.
func call[T any](e *env, request func(c *client.Client, out *T) error, show func(t *tabwriter.Writer, v T)) error {
	c, err := e.client()
	if err != nil {
		return err
	}
	defer c.Close()
	var v T
	e.written.Report = effect.Report{}
	if err := request(c, &v); err != nil {
		return err
	}
	return e.printWritten(v, e.written.Report, func(t *tabwriter.Writer) { show(t, v) })
}

// print writes v as JSON or by show, as --output says.
func (e *env) print(v any, show func(t *tabwriter.Writer)) error {
	if e.global.yaml {
		return printRecord(e, v)
	}
	if e.global.Output == "json" {
		enc := json.NewEncoder(e.out)
		enc.SetIndent("", "  ")
		return enc.Encode(v)
	}
	return e.table(show)
}

// structured reports whether the output is JSON or YAML.
func (e *env) structured() bool { return e.global.Output == "json" }

// printRecord writes one of a series of values, as a line of JSON or a YAML document.
func printRecord[T any](e *env, v T) error {
	if !e.global.yaml {
		return json.NewEncoder(e.out).Encode(v)
	}
	if e.printedYAML {
		fmt.Fprintln(e.out, "---")
	}
	e.printedYAML = true
	return yamljson.WritePortable(e.out, []T{v})
}

// zoned is the title of a column of local times.
func zoned(title string) string { return title + time.Now().Format("(MST)") }

// row writes one line of a table.
func row(t *tabwriter.Writer, cells ...any) {
	for i, c := range cells {
		if i > 0 {
			fmt.Fprint(t, "\t")
		}
		fmt.Fprint(t, c)
	}
	fmt.Fprintln(t)
}

// rowsOf writes a row for each pair of a name and a text that is not empty.
func rowsOf(t *tabwriter.Writer, pairs ...string) {
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			row(t, pair[0], printable(pair[1]))
		}
	}
}

// newKey makes the idempotency key of one change: kept over the client's
// repetitions, so that the change happens once.
func newKey() string {
	var b [16]byte
	_, _ = rand.Read(b[:])
	return hex.EncodeToString(b[:])
}

func cutOff(c *client.Client) bool { return c.CutOff() }
