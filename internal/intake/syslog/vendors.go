package syslog

import (
	"cmp"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

// vendorFormats find fields outside the syslog header. hint is a literal part of the pattern.
var vendorFormats = []struct {
	hint    string
	pattern lazy.Regexp
}{
	// Cisco wireless controllers
	{": *", lazy.MustCompile(`^(?:(?P<host>[\w.-]+): )?\*[^:]+: (?P<time>\w{3} +\d+ [\d:.]+): (?P<app>[%#][\w-]+):`)},
	// Snare
	{"\t", lazy.MustCompile(`^(?P<host>[\w.-]+)\t(?P<app>MSWinEventLog|LinuxKAudit)\t`)},
	// NetApp ONTAP
	{"]:", lazy.MustCompile(`^\[(?P<host>[\w.-]+): ?(?:[\w-]+: ?)?(?P<app>\w+\.[\w.]+):\w+\]:`)},
	// Palo Alto PAN-OS
	{"1,20", lazy.MustCompile(`^1,\d{4}/\d\d/\d\d [\d:]{8},\w*,(?P<app>[A-Z-]+),`)},
	// SonicWall
	{" sn=", lazy.MustCompile(`^ *id=(?P<app>\S+) sn=\w+ time="(?P<time>[^"]+)" fw=(?P<host>[\w.:-]+)`)},
	// CEF
	{"dvchost=", lazy.MustCompile(`^(?P<app>CEF):.*[| ]dvchost=(?P<host>[\w.-]+)`)},
}

type vendorFields struct{ host, app, time string }

func findVendor(text string) vendorFields {
	for _, prefix := range [...]string{"date=", "logver=", "device=", "device_name="} { // FortiGate, Sophos
		if strings.HasPrefix(text, prefix) {
			get := func(key string) string { return valueOf(text, key) }
			return vendorFields{
				host: cmp.Or(get("devname"), get("device_name")), app: cmp.Or(get("type"), get("log_type")),
				time: get("date") + " " + get("time") + get("tz"),
			}
		}
	}
	for _, f := range vendorFormats {
		if !strings.Contains(text, f.hint) {
			continue
		}
		if m := f.pattern().FindStringSubmatchIndex(text); m != nil {
			get := func(group string) string { return string(f.pattern().ExpandString(nil, group, text, m)) }
			return vendorFields{get("$host"), get("$app"), get("$time")}
		}
	}
	return vendorFields{}
}

// valueOf reads a list of key=value and key="value" pairs.
func valueOf(text, key string) string {
	for text != "" {
		name, rest, _ := strings.Cut(text, "=")
		end := " "
		if strings.HasPrefix(rest, `"`) {
			rest, end = rest[1:], `"`
		}
		var value string
		value, text, _ = strings.Cut(rest, end)
		if strings.TrimSpace(name) == key {
			return value
		}
	}
	return ""
}

// addVendorFields fills in what the header lacks. It changes neither the key, which must
// be the same in every release, nor the message.
func addVendorFields(t *futago.Trap, arrival int64, zone string) {
	if t.Host != "" && t.Syslog.App != "" {
		return
	}
	v := findVendor(t.Message)
	if !isHost(v.host) || isAddress(v.host) { // an outside address would hide the sender's node
		v.host = ""
	}
	if v.host == "" && v.app == "" {
		return
	}
	if t.Syslog == nil {
		t.Parsed, t.Problem = true, "no PRI; assuming user.notice"
		t.Syslog = &futago.SyslogFields{Format: formatBare, Facility: defaultFacility}
	}
	f := t.Syslog
	t.Host = cmp.Or(t.Host, v.host)
	if f.App == "" || f.App == v.host {
		f.App = v.app
	}
	if d := parseDate(v.time); d.valid && f.Time == "" {
		f.Time = v.time
		f.Timestamp, _ = d.resolve(arrival, zone)
	}
}

// restoreShortHeader handles an RFC 5424 header that ends early, so that the first words of
// the message were read as its fields.
func (p *parser) restoreShortHeader(t *futago.Trap, c *converter) {
	f := t.Syslog
	for i, field := range [...]span{p.app, p.procID, p.msgID} {
		format, _, colon := strings.Cut(p.s[field.from:field.to], ":")
		if !colon || !isEventFormat(format) || !strings.Contains(p.s[field.from:], "|") {
			continue
		}
		t.Message, t.Problem, f.MsgID = c.text(span{field.from, len(p.s)}), "header ends before the structured data", ""
		if i < 2 {
			f.ProcID = ""
		}
		if i == 0 {
			f.App = format
		}
		return
	}
}
