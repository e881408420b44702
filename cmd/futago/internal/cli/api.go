package cli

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
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/textfile"
)

// Client connects to the managers named by flags, or else to this host's own
// over its local socket, which the data directory's owner may use without
// further credentials.
func (e *Env) Client() (*client.Client, error) {
	g := e.Global
	cfg, err := e.ClientConfig()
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
	if err != nil {
		return nil, err
	}
	e.Clients = append(e.Clients, c)
	return c.WithWarnings(e.Warn).WithReceiver(&e.Written), nil
}

// Warn prints a warning, without the secrets that the command has read.
func (e *Env) Warn(text string) {
	fmt.Fprintf(e.Err, "Warning: %s\n", Printable(e.Secrets.Hide(text)))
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

// ClientConfig is what flags say of the managers.
func (e *Env) ClientConfig() (client.Config, error) {
	g := e.Global
	token := strings.TrimSpace(textfile.TrimBOM([]byte(g.APIToken))) // usually from $(cat FILE)
	cfg := client.Config{Addresses: withPorts(g.API), Token: token, Timeout: e.Timeout}
	if e.Login != nil {
		cfg.CA = []byte(e.Login.CA)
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

// Call makes one request and prints its result with show, or as JSON.
func Call[T any](e *Env, request func(c *client.Client, out *T) error, show func(t *aligned.Writer, v T)) error {
	c, err := e.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	var v T
	e.Written.Report = effect.Report{}
	if err := request(c, &v); err != nil {
		return err
	}
	return e.printWritten(v, e.Written.Report, func(t *aligned.Writer) { show(t, v) })
}

// Print writes v as JSON or by show, as --output says.
func (e *Env) Print(v any, show func(t *aligned.Writer)) error {
	if e.Global.yaml {
		return PrintRecord(e, v)
	}
	if e.Global.Output == "json" {
		enc := json.NewEncoder(e.Out)
		enc.SetIndent("", "  ")
		return enc.Encode(v)
	}
	return e.table(show)
}

// Structured reports whether the output is JSON or YAML.
func (e *Env) Structured() bool { return e.Global.Output == "json" }

// PrintRecord writes one of a series of values, as a line of JSON or a YAML document.
func PrintRecord[T any](e *Env, v T) error {
	if !e.Global.yaml {
		return json.NewEncoder(e.Out).Encode(v)
	}
	if e.printedYAML {
		fmt.Fprintln(e.Out, "---")
	}
	e.printedYAML = true
	return yamljson.WritePortable(e.Out, []T{v})
}

// Zoned is the title of a column of local times.
func Zoned(title string) string { return title + time.Now().Format("(MST)") }

// Row writes one line of a table.
func Row(t *aligned.Writer, cells ...any) {
	for i, c := range cells {
		if i > 0 {
			fmt.Fprint(t, "\t")
		}
		fmt.Fprint(t, c)
	}
	fmt.Fprintln(t)
}

// RowsOf writes a row for each pair of a name and a text that is not empty.
func RowsOf(t *aligned.Writer, pairs ...string) {
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			Row(t, pair[0], Printable(pair[1]))
		}
	}
}

// NewKey makes the idempotency key of one change: kept over the client's
// repetitions, so that the change happens once.
func NewKey() string {
	var b [16]byte
	_, _ = rand.Read(b[:])
	return hex.EncodeToString(b[:])
}

func CutOff(c *client.Client) bool { return c.CutOff() }

func MemberOf(st futago.ClusterStatus, id futago.MemberID) futago.MemberStatus {
	for _, m := range st.Members {
		if m.Member == id {
			return m
		}
	}
	return futago.MemberStatus{}
}
