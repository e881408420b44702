// Package destination declares the external stores that receive a copy of the history, and
// has their clients.
package destination

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
)

const (
	maxPairs = 16  // of labels or headers
	maxSite  = 200 // bytes
)

// Destination receives all new samples, or all new events.
type Destination struct {
	Name        string          `json:"name"`
	Description string          `json:"description,omitempty"`
	RemoteWrite *RemoteWrite    `json:"remote_write,omitempty" doc:"Samples, by Prometheus remote write 1.0."`
	ClickHouse  *ClickHouse     `json:"clickhouse,omitempty" doc:"Events, by ClickHouse's HTTP interface."`
	Syslog      *SyslogReceiver `json:"syslog,omitempty" doc:"Events, as RFC 5424 messages over TCP."`
	Backfill    bool            `json:"backfill,omitempty" doc:"A new destination of events starts with the oldest stored one."`
	Details     *bool           `json:"details,omitzero" nullable:"false" doc:"Events also carry their sender's address, the names of MIBs and later repeats. Default true for a new destination."`
	monitoring.Trust
}

// Server is an HTTP server with its credentials.
type Server struct {
	URL      string                     `json:"url"`
	User     string                     `json:"user,omitempty"`
	Password resource.Secret            `json:"password,omitempty"`
	Headers  map[string]resource.Secret `json:"headers,omitempty"`
}

// RemoteWrite is a receiver such as VictoriaMetrics or Prometheus.
type RemoteWrite struct {
	Server
	Labels map[string]string `json:"labels,omitempty" doc:"Added to every series."`
}

// ClickHouse is a table, which is created if it does not exist.
type ClickHouse struct {
	Server
	Table string `json:"table,omitempty" doc:"TABLE or DATABASE.TABLE. Default futago_events."`
	Site  string `json:"site,omitzero" doc:"Fills the column site, so that several clusters can share a table."`
}

// SyslogReceiver is a syslog server.
type SyslogReceiver struct {
	Address  string `json:"address" doc:"host:port"`
	TLS      bool   `json:"tls,omitempty"`
	Framing  string `json:"framing,omitzero" enum:"octet-counting,newline" doc:"Default octet-counting."`
	Original bool   `json:"original,omitzero" doc:"Forward syslog events with their own facility, time, host, application and structured data."`
}

// Destinations is the declared kind.
var Destinations = resource.Declare(resource.Declaration[Destination]{
	Name: "destination", Plural: "destinations", Class: "destination", Write: futago.RoleAdmin, Limit: 16,
	Doc:      "A destination is an external store that receives a copy of all samples or of all events.",
	Example:  "name: victoria\nremote_write:\n  url: http://metrics.example.com:8428/api/v1/write",
	Validate: (*Destination).validate,
	Complete: (*Destination).complete,
	Columns:  []string{"type", "target", "description"},
	Row: func(d *Destination) []string {
		switch {
		case d.RemoteWrite != nil:
			return []string{"remote_write", d.RemoteWrite.URL, d.Description}
		case d.ClickHouse != nil:
			return []string{"clickhouse", d.ClickHouse.URL, d.Description}
		}
		return []string{"syslog", cmp.Or(d.Syslog, &SyslogReceiver{}).Address, d.Description}
	},
})

// FailedAlert is the built-in alert of a destination that takes nothing. Its key is the destination.
const FailedAlert = "destination-failed"

// complete gives a new destination of events its details. A stored one keeps the lines that its parsers know.
func (d *Destination) complete(old *Destination, _ string) {
	d.Details = cmp.Or(d.Details, old.Details)
	if d.Details == nil && old.Name == "" && d.RemoteWrite == nil {
		d.Details = new(true)
	}
}

// HasDetails reports whether events carry their sender's address and the names of MIBs.
func (d *Destination) HasDetails() bool { return monitoring.IsOn(d.Details) }

// GetsRepeats reports whether it learns of the occurrences of an event after the first.
func (d *Destination) GetsRepeats() bool { return d.HasDetails() || d.Syslog != nil }

// SharesReceiver reports whether two destinations store their data in the same place, so that one can continue the other.
func (d *Destination) SharesReceiver(other Destination) bool { return d.receiver() == other.receiver() }

func matches(pattern, text string) bool { return regexp.MustCompile(pattern).MatchString(text) }

func (d *Destination) validate() error {
	switch {
	case d.CA != "" && !x509.NewCertPool().AppendCertsFromPEM([]byte(d.CA)):
		return errors.New("ca: contains no PEM certificate")
	case d.RemoteWrite != nil && d.ClickHouse == nil && d.Syslog == nil:
		if d.Backfill {
			return errors.New("backfill: is only for events")
		}
		return d.RemoteWrite.validate()
	case d.ClickHouse != nil && d.RemoteWrite == nil && d.Syslog == nil:
		if !matches(`^(([A-Za-z_]\w{0,99}\.)?[A-Za-z_]\w{0,99})?$`, d.ClickHouse.Table) {
			return fmt.Errorf("clickhouse.table: %.64q is not a valid TABLE or DATABASE.TABLE", d.ClickHouse.Table)
		}
		if len(d.ClickHouse.Site) > maxSite || strings.ContainsAny(d.ClickHouse.Site, "\r\n") {
			return fmt.Errorf("clickhouse.site: must be a single line of at most %d bytes", maxSite)
		}
		return d.ClickHouse.check("clickhouse")
	case d.Syslog != nil && d.RemoteWrite == nil && d.ClickHouse == nil:
		host, port, _ := net.SplitHostPort(d.Syslog.Address)
		if n, err := strconv.ParseUint(port, 10, 16); host == "" || n == 0 || err != nil {
			return fmt.Errorf("syslog.address: %.64q is not a valid host:port", d.Syslog.Address)
		}
		if !matches(`^(octet-counting|newline)?$`, d.Syslog.Framing) {
			return fmt.Errorf("syslog.framing: %.64q is not octet-counting or newline", d.Syslog.Framing)
		}
		return nil
	}
	return errors.New("a destination needs exactly one of remote_write, clickhouse and syslog")
}

func (w *RemoteWrite) validate() error {
	if len(w.Labels) > maxPairs {
		return fmt.Errorf("remote_write.labels: has more than %d entries", maxPairs)
	}
	for name, value := range w.Labels {
		if !matches(`^[A-Za-z_]\w{0,99}$`, name) || strings.HasPrefix(name, "__") || timeseries.OwnLabel(name) || value == "" || len(value) > 200 {
			return fmt.Errorf("remote_write.labels: %.64q is an invalid or reserved name, or its value is not 1 to 200 bytes", name)
		}
	}
	return w.check("remote_write")
}

func (s *Server) check(field string) error {
	switch u, err := url.Parse(s.URL); {
	case err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https":
		return fmt.Errorf("%s.url: is not a valid http or https URL", field)
	case u.User != nil || u.Query().Has("password"):
		return fmt.Errorf("%s.url: must not contain credentials; use user and password", field)
	case len(s.Headers) > maxPairs:
		return fmt.Errorf("%s.headers: has more than %d entries", field, maxPairs)
	}
	for name, value := range s.Headers {
		if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(string(value)) {
			return fmt.Errorf("%s.headers: %.64q has an invalid name or value", field, name)
		}
	}
	return nil
}
