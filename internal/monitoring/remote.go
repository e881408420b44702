package monitoring

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/net/http/httpguts"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/host/legacytls"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/internal/text/lazy"
)

// Endpoint is the server that the leader checks.
type Endpoint struct {
	Host string `json:"host,omitempty" vars:"text" doc:"Default: the node's address."`
	Port uint16 `json:"port,omitempty"`
}

// Trust says which server certificates are accepted.
type Trust struct {
	CA       string `json:"ca,omitempty" doc:"PEM certificates to trust instead of the system's."`
	Insecure bool   `json:"insecure,omitempty" doc:"Accept any certificate, and old protocol versions and ciphers."`
}

// Config returns the TLS configuration for a server. All that are in use share the parsed CA.
func (t Trust) Config(server string) *tls.Config {
	c := legacytls.Config(t.Insecure)
	c.ServerName = server
	if t.CA != "" {
		c.RootCAs = compiled.CertPool(t.CA)
	}
	return c
}

func (t Trust) validate() error {
	return require(t.CA == "" || x509.NewCertPool().AppendCertsFromPEM([]byte(t.CA)), "ca: contains no PEM certificate")
}

// Login is a user and password.
type Login struct {
	User     string          `json:"user,omitempty" vars:"text"`
	Password resource.Secret `json:"password,omitempty"`
}

// Client is how an HTTP client reaches a server, and identifies itself.
type Client struct {
	Proxy         string          `json:"proxy,omitzero" since:"3" vars:"url" doc:"An http:// or socks5:// URL."`
	ProxyUser     string          `json:"proxy_user,omitzero" since:"3"`
	ProxyPassword resource.Secret `json:"proxy_password,omitzero" since:"3"`
	ClientCert    string          `json:"client_cert,omitzero" since:"3" doc:"A PEM certificate, followed by any intermediate ones."`
	ClientKey     resource.Secret `json:"client_key,omitzero" since:"3" doc:"The unencrypted PEM key of client_cert."`
}

func (c *Client) validate() error {
	if c.Proxy != "" {
		u, err := url.Parse(sampleURL(c.Proxy))
		if err != nil || u.Scheme != "http" && u.Scheme != "socks5" || u.Hostname() == "" {
			return invalidf("proxy: is not a valid http:// or socks5:// URL")
		}
		if u.User != nil {
			return invalidf("proxy: must not contain credentials; use proxy_user and proxy_password")
		}
	}
	if strings.Contains(string(c.ClientKey), "-----BEGIN") && c.ClientCert != "" { // it is not sealed yet
		if _, err := tls.X509KeyPair([]byte(c.ClientCert), []byte(c.ClientKey)); err != nil {
			return invalidf("client_key: does not fit client_cert: %v", err)
		}
	}
	return cmp.Or(require(c.Proxy != "" || c.ProxyUser == "", "proxy_user: needs proxy"), require(c.ProxyUser != "" || c.ProxyPassword == "", "proxy_password: needs proxy_user"),
		require((c.ClientCert == "") == (c.ClientKey == ""), "client_cert and client_key: give both or neither"),
		require(!strings.Contains(c.ClientCert, "PRIVATE KEY"), "client_cert: must not contain the key; put it in client_key, which is sealed"),
		require(c.ClientCert == "" || x509.NewCertPool().AppendCertsFromPEM([]byte(c.ClientCert)), "client_cert: contains no PEM certificate"))
}

// Ping sends ICMP echo requests.
type Ping struct {
	Host  string `json:"host,omitempty" vars:"text" doc:"Default: the node's address."`
	Count int    `json:"count,omitempty" doc:"Default 3."`
}

// TCP connects to a port.
type TCP struct {
	Endpoint
	Send     string  `json:"send,omitempty" vars:"text"`
	Banner   Pattern `json:"banner,omitempty" doc:"Must match the first 4 KiB that the server sends."`
	TLS      bool    `json:"tls,omitempty"`
	StartTLS string  `json:"starttls,omitzero" since:"3" doc:"Upgrade to TLS as this protocol does: smtp, lmtp, imap, pop3, ftp, nntp, sieve, ldap or postgres."`
	SSH      bool    `json:"ssh,omitzero" since:"4" doc:"The server must greet as SSH does. On port 22, it must have the host key that the node had."`
	MySQL    bool    `json:"mysql,omitzero" since:"7" doc:"The server must greet as MariaDB or MySQL does. The check ends the handshake so that the server does not block it. On port 3306, it always does the latter."`
	Trust
}

func (t *TCP) validateStartTLS() error {
	return cmp.Or(oneOf("starttls", t.StartTLS, "smtp", "lmtp", "imap", "pop3", "ftp", "nntp", "sieve", "ldap", "postgres"),
		require(!t.SSH || (t.Host+t.Send+t.StartTLS == "" && t.Banner == "" && !t.TLS), "ssh: cannot be combined with host, send, banner, tls or starttls"),
		require(!t.MySQL || t.onlyListens(), "mysql: cannot be combined with send, ssh, tls or starttls"),
		require(t.StartTLS == "" || !t.TLS, "starttls: cannot be combined with tls, which encrypts from the start"))
}

// onlyListens reports whether the check sends nothing of its own.
func (t *TCP) onlyListens() bool { return t.Send == "" && t.StartTLS == "" && !t.TLS && !t.SSH }

// ExpectsMySQL reports whether the check ends the handshake of a MariaDB or MySQL that greets it.
func (t *TCP) ExpectsMySQL() bool { return t.MySQL || t.Port == MySQLPort && t.onlyListens() }

func (t *TCP) warning() string {
	if t == nil || t.Port != MySQLPort || t.onlyListens() {
		return ""
	}
	return fact.Text(inputfact.PortCheckBlocks.New())
}

// DNS queries a name server.
type DNS struct {
	Endpoint
	Name   string  `json:"name" vars:"text"`
	Type   string  `json:"type,omitempty" doc:"A (default), AAAA, CNAME, MX, NS, PTR, SOA, SRV or TXT."`
	Expect Pattern `json:"expect,omitempty" doc:"Must match one answer."`
}

func (d *DNS) validate() error {
	return cmp.Or(require(d.Name != "" && len(d.Name) < 255, "name: must have 1 to 254 characters"),
		oneOf("type", d.Type, "A", "AAAA", "CNAME", "MX", "NS", "PTR", "SOA", "SRV", "TXT"), d.Expect.validate("expect"))
}

// HTTP sends one request, or several that share cookies.
type HTTP struct {
	Step
	Steps []Step `json:"steps,omitempty" doc:"Instead of one request."`
	Login
	Trust
	Client
	Secrets     map[string]resource.Secret `json:"secrets,omitempty" doc:"Sealed variables for URLs, headers and bodies."`
	NoRedirects bool                       `json:"no_redirects,omitzero" since:"4" doc:"A redirect is a failure, unless status lists it."`

	// onlyServer is set in the check of a node that has secrets of its own.
	onlyServer string
}

// Step is one HTTP request and what its response must be.
type Step struct {
	URL      string            `json:"url,omitempty"`
	Method   string            `json:"method,omitempty" doc:"Default GET, or POST with a body."`
	Headers  map[string]string `json:"headers,omitempty"`
	Body     string            `json:"body,omitempty"`
	Status   []int             `json:"status,omitempty" doc:"Default: 200 to 399."`
	Contains string            `json:"contains,omitempty" vars:"text"`
	Expect   Pattern           `json:"expect,omitempty" doc:"Must match the body. Named groups are variables of later steps."`
	Reject   Pattern           `json:"reject,omitempty" doc:"Must not match the body."`
	JSON     Numbers           `json:"json,omitzero" since:"3" doc:"Paths of numbers in the body, such as queue.size, by metric name."`
}

// Requests returns the steps, or the only request.
func (h *HTTP) Requests() []Step {
	if len(h.Steps) > 0 {
		return h.Steps
	}
	return []Step{h.Step}
}

func (h *HTTP) validate() error {
	if len(h.Steps) > 20 || len(h.Steps) > 0 && !reflect.ValueOf(h.Step).IsZero() {
		return invalidf("steps: give either one request or up to 20 steps")
	}
	var known []string
	for name := range h.Secrets {
		known = append(known, name)
	}
	for i, s := range h.Requests() {
		if err := s.validate(known); err != nil && len(h.Steps) > 0 {
			return fmt.Errorf("steps[%d].%w", i, err)
		} else if err != nil {
			return err
		}
		if s.Expect != "" {
			known = append(known, s.Expect.Regexp().SubexpNames()...)
		}
	}
	return cmp.Or(h.validateNumbers(), h.Trust.validate(), h.Client.validate())
}

func (s *Step) validate(variables []string) error {
	for name, value := range s.Headers {
		valid := httpguts.ValidHeaderFieldName(name) && httpguts.ValidHeaderFieldValue(value)
		if err := cmp.Or(require(valid, fmt.Sprintf("headers: %q is not a valid header", name)), validateText("headers", value, variables)); err != nil {
			return err
		}
	}
	return cmp.Or(validateURL(s.URL), validateText("url", s.URL, variables), validateText("body", s.Body, variables),
		oneOf("method", s.Method, "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"),
		require(!slices.ContainsFunc(s.Status, func(n int) bool { return n < 100 || n > 599 }), "status: must be between 100 and 599"),
		s.Expect.validate("expect"), s.Reject.validate("reject"))
}

// sampleURL fills in the variables of a URL.
func sampleURL(text string) (sample string) {
	for _, p := range futago.ParseJobText(text) {
		if sample == "" && p.Variable != "" {
			sample = "http://"
		}
		sample += cmp.Or(p.Literal, "1")
	}
	return sample
}

func validateURL(text string) error {
	u, err := url.Parse(sampleURL(text))
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		return invalidf("url: is not a valid http:// or https:// URL")
	}
	return require(u.User == nil, "url: must not contain credentials; use user and password")
}

// SNMP reads the node with its own SNMP settings. Exactly one of Get, Walk and Table is set.
type SNMP struct {
	Get     string  `json:"get,omitempty" vars:"text" doc:"An OID, numeric or with a name from a MIB."`
	Walk    string  `json:"walk,omitempty" vars:"text" doc:"The OID of a table column."`
	Labels  string  `json:"labels,omitempty" doc:"The column that names the rows of a walk."`
	Expect  Pattern `json:"expect,omitempty" doc:"Must match each value of a get or walk."`
	Table   string  `json:"table,omitempty" doc:"system, cpu, memory, sensors, storage, interfaces or processes."`
	Process Pattern `json:"process,omitempty" doc:"Counts the processes whose name and arguments match."`

	ReservePercent *float64 `json:"reserve_percent,omitzero" since:"3" doc:"For table storage: the share of each disk that is reserved for root, where Net-SNMP does not report it."`
}

// SensorMetrics are the values that a device's sensor may have.
const SensorMetrics = "celsius rpm volts amperes watts hertz dbm humidity_percent load_percent charge_percent level_percent runtime_minutes"

var (
	snmpMetrics = map[string]string{
		"": "value", "cpu": "used_percent", "storage": "used_percent free_bytes", "interfaces": "up used_percent " + trafficMetrics, "processes": "count",
		"memory": "used_percent", "sensors": SensorMetrics, "system": "uptime_seconds",
	}
	numericOID = lazy.MustCompile(`^(\.?[0-2](\.([0-9]{1,10}|\{\{[^{}]+\}\}))+)?$`)
	namedOID   = lazy.MustCompile(`^([A-Za-z][\w-]*::)?[A-Za-z][\w-]*(\.([0-9]{1,10}|\{\{[^{}]+\}\}))*$`)
)

// Named reports whether an OID starts with a name from a MIB.
func (s SNMP) Named() bool {
	return slices.ContainsFunc([]string{s.Get, s.Walk, s.Labels}, namedOID.MatchString)
}

// Profiled reports whether device profiles serve the check.
func (s SNMP) Profiled() bool {
	return slices.Contains([]string{"system", "cpu", "memory", "sensors"}, s.Table)
}

// MinVersion keeps names from a leader that would send them as OIDs, and tables from one that lacks them.
func (s SNMP) MinVersion() clusterversion.Version {
	if s.Named() || s.Profiled() && s.Table != "cpu" {
		return clusterversion.V3
	}
	return clusterversion.V1
}

func (s SNMP) validate() error {
	oid := func(field, v string) error {
		return require(len(v) < 1000 && (numericOID.MatchString(v) || namedOID.MatchString(v)), field+": is not a valid OID, such as 1.3.6.1.2.1.1.3.0 or sysUpTime.0")
	}
	first := cmp.Or(s.Get, s.Walk, s.Table)
	return cmp.Or(require(first != "" && first == s.Get+s.Walk+s.Table, "get, walk or table: exactly one is required"),
		oid("get", s.Get), oid("walk", s.Walk), oid("labels", s.Labels), oneOf("table", s.Table, "system", "cpu", "memory", "sensors", "storage", "interfaces", "processes"),
		require(s.Labels == "" || s.Walk != "", "labels: needs walk"), require(s.Expect == "" || s.Table == "", "expect: needs get or walk"),
		require(s.ReservePercent == nil || s.Table == "storage", "reserve_percent: needs table: storage"),
		require(s.ReservePercent == nil || *s.ReservePercent >= 0 && *s.ReservePercent < 100, "reserve_percent: must be at least 0 and below 100"),
		require(s.Process == "" || s.Table == "processes", "process: needs table: processes"), s.Expect.validate("expect"), s.Process.validate("process"))
}

// SQL runs a query. Its numeric columns are the metrics.
type SQL struct {
	Driver string `json:"driver" doc:"postgres, mysql or sqlserver."`
	Endpoint
	Socket   string `json:"socket,omitzero" since:"7" vars:"text" doc:"With via: _agent, the path of a Unix socket to use instead of the port."`
	Database string `json:"database,omitempty" vars:"text"`
	Login
	TLS bool `json:"tls,omitempty"`
	Trust
	Query      string   `json:"query,omitempty" doc:"Default: SELECT 1 AS value."`
	Args       []string `json:"args,omitempty" vars:"text" doc:"Values of the query's placeholders."`
	Key        string   `json:"key,omitempty" doc:"The column that names each row. Without it, the query must return one row."`
	FirstValue bool     `json:"first_value,omitzero" since:"3" doc:"Use only the first column of the first row, as the metric value."`
	Expect     Pattern  `json:"expect,omitempty" doc:"Must match the last column."`

	Metrics map[string]string  `json:"metrics,omitzero" since:"7" doc:"Only these columns are metrics, by metric name."`
	Require map[string]Pattern `json:"require,omitzero" since:"7" doc:"Patterns that columns must match, by column."`
}

// MySQLPort is the usual port of MariaDB and MySQL.
const MySQLPort = 3306

var sqlPorts = map[string]uint16{"postgres": 5432, "mysql": MySQLPort, "sqlserver": 1433}

// MinVersion keeps a check without a user from a leader that knows no credentials.
func (s *SQL) MinVersion() clusterversion.Version {
	if s != nil && s.User == "" {
		return clusterversion.V3
	}
	return clusterversion.V1
}

func (s *SQL) validate() error {
	variables := slices.ContainsFunc(futago.ParseJobText(s.Query), func(p futago.JobText) bool { return isNodeVariable(p.Variable) })
	for column, p := range s.Require {
		if err := p.validate("require." + column); err != nil {
			return err
		}
	}
	return cmp.Or(validateSocket(s.Socket, s.Host, s.TLS), require(s.Socket == "" || s.Driver != "sqlserver", "socket: needs the driver postgres or mysql"),
		require(!s.FirstValue || len(s.Metrics)+len(s.Require) == 0, "first_value: cannot be combined with metrics or require"),
		require(s.Driver != "", "driver: is required"), oneOf("driver", s.Driver, "postgres", "mysql", "sqlserver"),
		require(!s.FirstValue || s.Key == "", "first_value: cannot be combined with key"),
		require(s.User != "" || s.Password == "", "user: is required"), require(s.User != "" || s.Host == "", "user: is required with host, because a credential only goes to its node's address"),
		require(!variables, "query: must not contain variables; pass them in args"),
		require(s.TLS || s.Trust == Trust{}, "tls: must be true for ca and insecure"), s.Expect.validate("expect"), s.Trust.validate())
}

func validateSocket(socket, host string, encrypted bool) error {
	if socket == "" {
		return nil
	}
	return cmp.Or(validatePath("socket", socket), require(host == "" && !encrypted, "socket: cannot be combined with host or tls"))
}

// Redis reads the state of Redis or Valkey.
type Redis struct {
	Endpoint
	Socket string `json:"socket,omitempty" vars:"text" doc:"With via: _agent, the path of a Unix socket to use instead of the port."`
	Login
	TLS bool `json:"tls,omitempty"`
	Trust
}

const redisPort = 6379

// The items of a Redis check, besides the server itself.
const (
	RedisSaveKey   = "save"
	RedisMasterKey = "master"
)

func (r *Redis) validate() error {
	return cmp.Or(validateSocket(r.Socket, r.Host, r.TLS), require(r.User == "" || r.Password != "", "password: is required with user"),
		require(r.TLS || r.Trust == Trust{}, "tls: must be true for ca and insecure"), r.Trust.validate())
}

// Samba connects to an SMB share.
type Samba struct {
	Endpoint
	Share string `json:"share" vars:"text"`
	Login
}

// NFS reads the attributes of an exported directory.
type NFS struct {
	Endpoint
	Directory string `json:"directory" vars:"text"`
	Version   int    `json:"version,omitempty"`
}

// Prometheus reads one metric from an exporter. Each series is an item.
type Prometheus struct {
	URL    string            `json:"url" vars:"url"`
	Metric string            `json:"metric"`
	Labels map[string]string `json:"labels,omitempty" doc:"Only series with these label values."`
	Token  resource.Secret   `json:"token,omitempty" doc:"A bearer token."`
	Login
	Trust
	Client
}
