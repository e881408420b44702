package targets

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

type zone struct {
	records []*net.SRV
	err     error
}

func (z *zone) LookupSRV(context.Context, string, string, string) (string, []*net.SRV, error) {
	return "", z.records, z.err
}

func (*zone) LookupNetIP(context.Context, string, string) ([]netip.Addr, error) {
	return []netip.Addr{netip.MustParseAddr("2001:db8::1")}, nil
}

func describe(f Found) string {
	var parts []string
	for _, s := range f.Scrapes {
		parts = append(parts, strings.TrimSpace(s.URL+" "+s.Instance))
	}
	return fmt.Sprint(parts, len(f.Problems))
}

func TestFollowsDNS(t *testing.T) {
	z := &zone{}
	f, err := Follow("m", &monitoring.Scrape{Targets: &monitoring.Targets{DNS: []monitoring.DNSTarget{{Name: "_m._tcp.test"}, {Name: "six.test", Type: "AAAA", Port: 2}}}}, z)
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		zone
		want string
	}{
		{zone{records: []*net.SRV{{Target: "a.test.", Port: 1}}}, "[http://[2001:db8::1]:2/metrics http://a.test:1/metrics] 0"},
		{zone{err: errors.New("timeout")}, "[http://[2001:db8::1]:2/metrics http://a.test:1/metrics] 1"},
		{zone{err: &net.DNSError{IsNotFound: true}}, "[http://[2001:db8::1]:2/metrics] 0"},
	} {
		*z = step.zone
		if got := describe(f.Find(t.Context(), time.Minute)); got != step.want {
			t.Errorf("got %s, want %s", got, step.want)
		}
	}
}

func TestFilesAreRelabelledAndNeverQuoted(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"a.yml": "- targets: [shop.test, shop.test, skip.test]", "b.yml": "password: s3cret"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	address := []string{"__address__"}
	f, err := Follow("m", &monitoring.Scrape{Targets: &monitoring.Targets{Files: []string{dir + "/*.yml"}, Path: "/probe?module=icmp", Relabel: []monitoring.Relabel{
		{Action: "drop", SourceLabels: address, Regex: new(monitoring.Pattern("skip.*"))},
		{SourceLabels: address, TargetLabel: "__param_target"},
		{SourceLabels: address, TargetLabel: "instance"},
		{TargetLabel: "__address__", Replacement: new("blackbox:9115")},
	}}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	found := f.Find(t.Context(), time.Minute)
	if got := describe(found); got != "[http://blackbox:9115/probe?module=icmp&target=shop.test shop.test] 1" || strings.Contains(fmt.Sprint(found.Problems), "s3cret") {
		t.Errorf("got %s and %v", got, found.Problems)
	}
}
