package destination_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

func TestClickHouseKeepsSitesApart(t *testing.T) {
	const (
		columns  = "id UInt64, at DateTime, at_ns Int64, kind String, severity String, source String, host String, nodes Array(String), message String"
		without  = "(" + columns + ") ENGINE = "
		withSite = "(" + columns + ", site String) ENGINE = "
	)
	p := monitoringtest.NewPeer(t)
	p.ClickHouse("s3cret")
	query := func(sql string) string {
		return p.Run(`curl -sf http://127.0.0.1:$PORT -u default:s3cret --data-binary "` + sql + `"`)
	}
	query("CREATE DATABASE ops")
	server := destination.Server{URL: fmt.Sprintf("http://127.0.0.1:%d/", p.Port), User: "default", Password: "s3cret"}
	events := []futago.Event{{ID: 1, At: time.Now(), Trap: futago.Trap{Kind: futago.KindSyslog}}}
	for _, c := range []struct {
		table, definition string
		refused           bool
	}{
		{table: "created"},
		{table: "released", definition: without + "ReplacingMergeTree() PARTITION BY toYYYYMM(at) ORDER BY (at, id)"},
		{table: "ops.released", definition: withSite + "ReplacingMergeTree() ORDER BY (at, id)", refused: true},
		{table: "by_hand", definition: withSite + "ReplacingMergeTree() ORDER BY (at, id)", refused: true},
		{table: "other_key", definition: without + "ReplacingMergeTree() ORDER BY id", refused: true},
		{table: "ops.own_key", definition: withSite + "ReplacingMergeTree() ORDER BY (site, id)"},
		{table: "partitioned", definition: withSite + "ReplacingMergeTree() PARTITION BY site ORDER BY (at, id)", refused: true},
		{table: "plain", definition: withSite + "MergeTree() ORDER BY (at, id)"},
	} {
		if c.definition != "" {
			query("CREATE TABLE " + c.table + " " + c.definition)
		}
		for _, site := range []string{"tokyo", "osaka"} {
			client := destination.NewClient(&destination.Destination{ClickHouse: &destination.ClickHouse{Server: server, Table: c.table, Site: site}}, nil)
			for range 2 {
				err := client.SendEvents(t.Context(), events)
				if (err != nil) != c.refused || c.refused && !strings.Contains(err.Error(), "sorting key") {
					t.Errorf("%s, %s: got %v", c.table, site, err)
				}
			}
			client.Close()
		}
		query("OPTIMIZE TABLE " + c.table + " FINAL")
		sql, want := "SELECT uniqExact(site) FROM ", "2\n"
		if c.refused {
			sql, want = "SELECT count() FROM ", "0\n"
		}
		got := query(sql + c.table)
		if got != want {
			t.Errorf("%s%s: got %q, want %q", sql, c.table, got, want)
		}
	}
}

func TestClickHouseReadsTimes(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	p.ClickHouse("s3cret")
	query := func(sql string) string {
		return p.Run(`curl -sf http://127.0.0.1:$PORT -u default:s3cret --data-binary "` + sql + `"`)
	}
	server := destination.Server{URL: fmt.Sprintf("http://127.0.0.1:%d/", p.Port), User: "default", Password: "s3cret"}
	events := []futago.Event{{ID: 1, At: time.Unix(1798761599, 5e8), Trap: futago.Trap{Kind: futago.KindSyslog}}}
	for i, c := range [][2]string{
		{"DateTime('UTC')", "2026-12-31 23:59:59"},
		{"DateTime('Asia/Tokyo')", "2027-01-01 08:59:59"},
		{"Date", "2026-12-31"},
		{"Nullable(Date)", "2026-12-31"},
		{"Int64", "1798761599"},
	} {
		table := fmt.Sprint("t", i)
		query("CREATE TABLE " + table + " (id UInt64, at " + c[0] +
			", at_ns Int64, kind String, severity String, source String, host String, nodes Array(String), message String) ENGINE = Memory")
		client := destination.NewClient(&destination.Destination{ClickHouse: &destination.ClickHouse{Server: server, Table: table}}, nil)
		err := client.SendEvents(t.Context(), events)
		client.Close()
		got := query("SELECT at FROM " + table)
		if err != nil || got != c[1]+"\n" {
			t.Errorf("%s: got %q, %v, want %s", c[0], got, err, c[1])
		}
	}
}

func TestClickHouseKeepsTheFinalCount(t *testing.T) {
	p := monitoringtest.NewPeer(t)
	p.ClickHouse("s3cret")
	server := destination.Server{URL: fmt.Sprintf("http://127.0.0.1:%d/", p.Port), User: "default", Password: "s3cret"}
	client := destination.NewClient(&destination.Destination{Details: new(true), ClickHouse: &destination.ClickHouse{Server: server}}, nil)
	defer client.Close()
	events := []futago.Event{{ID: 1, At: time.Now(), Count: 1, Trap: futago.Trap{Kind: futago.KindSyslog}}}
	errFirst := client.SendEvents(t.Context(), events)
	events[0].Count = 5
	err := errors.Join(errFirst, client.SendRepeats(t.Context(), events))
	got := p.Run(`curl -sf http://127.0.0.1:$PORT -u default:s3cret --data-binary "SELECT count FROM futago_events FINAL"`)
	if err != nil || got != "5\n" {
		t.Errorf("got %q, %v", got, err)
	}
}
