package hinemos

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
)

func (m *monitor) agent() {
	m.out.Agent = &monitoring.NoOptions{}
	m.truth()
}

func (m *monitor) windowsService() {
	m.out.WindowsService = &monitoring.WindowsService{Name: m.nodeText(m.info.word("serviceName"))}
	m.truth()
}

// ping has the time in the lower field of each range, and the loss in the upper one.
func (m *monitor) ping() {
	m.out.Ping, m.out.Failure = &monitoring.Ping{Count: m.info.number("runCount", 1)}, alert.Critical
	m.out.Timeout += m.info.duration("runInterval", time.Millisecond) * futago.Duration(max(m.out.Ping.Count-1, 0))
	info, warning := m.spans()
	limits := func(info, warning float64) monitoring.Threshold {
		if info <= 0 && m.judges || warning < info {
			m.fail("its limits for info must be above zero, and not above those for warning")
		}
		return monitoring.Threshold{Inclusive: true, Warning: &info, Critical: &warning}
	}
	m.out.Thresholds = monitoring.Thresholds{"latency_ms": limits(info.lower, warning.lower), "loss_percent": limits(info.upper, warning.upper)}
}

func (m *monitor) port() {
	at := monitoring.Endpoint{Port: m.info.port("portNo")}
	switch service := m.info.within("serviceId", 1, 1, 10); service {
	case 9:
		m.out.NTP = &at
	case 10:
		m.out.TCP = &monitoring.TCP{Endpoint: at}
		m.approximate("it only connects by TCP; a dns check needs a name to ask for")
	default:
		tls := service == 4 || service == 6 || service == 8
		banner := [...]monitoring.Pattern{"", "^220", "^220", "^220", `^\+OK`, `^\+OK`, `^\* OK`, `^\* OK`}[service-1]
		m.out.TCP = &monitoring.TCP{Endpoint: at, Banner: banner, TLS: tls, Insecure: tls}
	}
	m.info.ignore("runInterval")
	if m.info.number("runCount", 1) > 1 {
		m.approximate("each check connects once, whatever its runCount")
	}
	m.limit("latency_ms", 1)
}

func (m *monitor) url(text string) string {
	if strings.HasPrefix(text, "https:") {
		m.approximate("Futago verifies the server's certificate; set http.ca or http.insecure if the managers do not trust it")
	}
	return text
}

func (m *monitor) http() {
	step := monitoring.Step{URL: m.nodeText(m.url(m.info.word("requestUrl"))), Status: []int{http.StatusOK}}
	if m.judgesText() {
		step.Expect, step.Reject = m.expectations()
	} else {
		m.limit("latency_ms", 1)
	}
	m.out.HTTP = &monitoring.HTTP{Step: step}
}

func (m *monitor) scenario() {
	e, h := m.info, &monitoring.HTTP{}
	m.out.HTTP = h
	switch auth := strings.ToUpper(e.word("authType")); auth {
	case "", "NONE":
		e.ignore("authUser", "authPassword")
	case "BASIC":
		h.User, h.Password = e.word("authUser"), resource.Secret(e.raw("authPassword"))
	default:
		m.fail("%s authentication is not supported", auth)
	}
	if e.flag("proxyFlg", "proxy*") {
		h.Proxy = fmt.Sprintf("http://%s:%d", strings.Trim(strings.TrimPrefix(e.word("proxyUrl"), "http://"), "/"), e.port("proxyPort"))
		h.ProxyUser, h.ProxyPassword = e.word("proxyUser"), resource.Secret(e.raw("proxyPassword"))
	}
	variables := map[string]string{}
	for _, page := range e.ordered("pageValue", "pageOrderNo") {
		h.Steps = append(h.Steps, m.page(page, variables))
		m.out.Timeout += e.duration("connectTimeout", time.Millisecond) + e.duration("requestTimeout", time.Millisecond)
		if p := priorityOf(page, "priority"); p.Rank() > m.out.Failure.Rank() {
			m.out.Failure = p
		}
	}
	m.approximate("a failure of any page is %s with Futago's own message, and a bad pattern wins over a good one", m.out.Failure)
}

func (m *monitor) page(e *element, variables map[string]string) monitoring.Step {
	text := func(s string) string {
		return substitute(s, func(name string) string {
			if v, ok := variables[name]; ok {
				return v
			}
			return m.nodeText("#[" + name + "]")
		})
	}
	s := monitoring.Step{URL: text(m.url(e.word("url"))), Body: text(e.raw("post"))}
	if agent := m.info.word("userAgent"); agent != "" {
		s.Headers = map[string]string{"User-Agent": agent}
	}
	for code := range strings.SplitSeq(cmp.Or(e.word("statusCode"), "200"), ",") {
		n, err := strconv.Atoi(strings.TrimSpace(code))
		m.ok(err)
		s.Status = append(s.Status, n)
	}
	for _, p := range m.validPatterns(e.ordered("patternValue", "patternOrderNo")) {
		into := &s.Reject
		p.ignore("monitorId")
		if !p.enabled("processType") { // true means a failure
			into = &s.Expect
		} else if s.Expect != "" { // a page without a good match fails anyway
			p.consumed = true
			continue
		}
		*into = monitoring.Pattern(join("|", string(*into), m.whole(p.raw("pattern"), ignoresCase(p))))
	}
	for _, v := range e.all("variableValue") {
		v.ignore("monitorId")
		variables[v.word("name")] = v.raw("value")
		if v.flag("matchingWithResponseFlg") {
			m.fail("its variable %s comes from a response; write that as a named group in expect", v.word("name"))
		}
	}
	e.ignore("monitorId", "message")
	return s
}

// onPlatform reports whether all the monitor's nodes have one of the platforms.
func (m *monitor) onPlatform(platforms ...futago.Platform) bool {
	nodes := m.index.Members(m.out.On)
	other := func(n *futago.Node) bool { return !slices.Contains(platforms, n.Platform) }
	if !slices.ContainsFunc(nodes, other) {
		return len(nodes) > 0 || slices.Contains(platforms, futago.Platform(m.out.On))
	}
	if slices.ContainsFunc(nodes, func(n *futago.Node) bool { return !other(n) }) {
		m.approximate("its scope mixes platforms, and the check does not suit the nodes of %v; give those their own monitor", platforms)
	}
	return false
}

func (m *monitor) resource() {
	code, device, none := m.info.word("itemCode"), m.info.word("deviceDisplayName"), &monitoring.NoOptions{}
	number, _, _ := strings.Cut(code, "_")
	metric, table, scale := "used_percent", "", 1.0
	switch number {
	case "CPU0100":
		m.out.CPU, table = none, "cpu"
	case "CPU0104":
		m.out.CPU, metric = none, "iowait_percent"
	case "MEM0102":
		m.out.Memory, table = none, "memory"
	case "MEM0101":
		m.out.Memory, metric = none, "swap_percent"
	case "NET0601", "NET0602":
		m.out.Network, table, scale, metric = none, "interfaces", 8, map[string]string{"NET0601": "in_bps", "NET0602": "out_bps"}[number]
	case "NET0400":
		m.out.Network, table, metric = none, "interfaces", "errors_per_second"
	case "DSK0101", "DSK0102", "DSK0201", "DSK0202":
		m.out.DiskIO, metric = none, map[string]string{"DSK0101": "reads", "DSK0102": "writes", "DSK0201": "read_bytes", "DSK0202": "write_bytes"}[number]+"_per_second"
	default:
		m.out.Disk, table = (&monitoring.Disk{}), "storage"
		if !fileSystemCode().MatchString(code) {
			m.fail("Futago does not measure %s", code)
		}
		m.approximate("%s is taken to be the percentage of a file system in use", code)
	}
	if device != "" && device != "*ALL*" && m.out.CPU == nil && m.out.Memory == nil {
		m.out.Include = monitoring.Pattern("^" + regexp.QuoteMeta(device) + "$")
	}
	m.limit(metric, scale)
	if !m.onPlatform(futago.PlatformNetwork, futago.PlatformOther) {
		m.approximate("Futago's agent measures it instead of SNMP")
	} else {
		m.out.Check = (monitoring.Check{SNMP: &monitoring.SNMP{Table: table}})
		if table == "" {
			m.fail("Futago measures %s only with an agent", code)
		}
	}
}

var fileSystemCode = lazily(`^F[A-Z]{1,3}\d+_\w*(UTIL|USAGE)$`)

func (m *monitor) process() {
	part := func(field string) string {
		return m.regex(strings.TrimSuffix(strings.TrimPrefix(m.info.raw(field), "^"), "$"))
	}
	command, arguments := part("command"), "(?: (?:"+part("param")+"))"
	if optional, _ := regexp.MatchString("^"+arguments+"$", " "); optional {
		arguments += "?"
	}
	if !m.onPlatform(futago.PlatformWindows) { // a leading wildcard must not reach into the arguments
		if rest, found := strings.CutPrefix(command, ".*"); found {
			command = `\S*` + rest
		}
	} else {
		command = `"?(?:[^"]*\\)?(?:` + command + `)"?`
	}
	pattern := monitoring.Pattern("(?s" + ignoresCase(m.info) + ")^(?:" + command + ")" + arguments + "$")
	if m.onPlatform(futago.PlatformNetwork, futago.PlatformOther) {
		m.out.SNMP = &monitoring.SNMP{Table: "processes", Process: pattern}
	} else {
		m.out.Process = &monitoring.Process{Pattern: pattern}
	}
	m.approximate("its two patterns become one for the whole command line; compare the count with futago monitor status")
	m.out.AllowEmpty = true
	m.limit("count", 1)
}

func (m *monitor) snmp() {
	m.out.SNMP = &monitoring.SNMP{Get: m.nodeText(m.info.word("snmpOid"))}
	switch delta := m.info.flag("convertFlg"); {
	case m.judgesText():
		m.out.SNMP.Expect = m.expectation()
	case delta:
		m.limit("value", 1/m.out.Interval().Seconds())
		m.approximate("the limits of the difference become limits per second, which is right only if the OID is a counter")
	default:
		m.limit("value", 1)
		m.approximate("if the OID is a counter, Futago judges its rate per second instead of its value")
	}
}

var jdbcURL = lazily(`^jdbc:(postgresql|mysql|mariadb|sqlserver)://(\[[^\]]+\]|[^/:;?,\\@]+)(?::(\d+))?(?:/([^?;]*))?(?:[?;](.*))?$`)

func (m *monitor) sql() {
	url := m.nodeText(m.info.word("connectionUrl"))
	parts := jdbcURL().FindStringSubmatch(url)
	if parts == nil {
		driver, _, _ := strings.Cut(strings.TrimPrefix(url, "jdbc:"), ":")
		m.fail("its %.12s URL is not supported, only those of one PostgreSQL, MySQL or SQL Server host; use a command monitor", driver)
		return
	}
	port, err := strconv.ParseUint(cmp.Or(parts[3], "0"), 10, 16)
	m.ok(err)
	s := &monitoring.SQL{
		Driver: strings.NewReplacer("postgresql", "postgres", "mariadb", "mysql").Replace(parts[1]), Database: parts[4],
		Host: strings.Trim(parts[2], "[]"), Port: uint16(port), Query: m.nodeText(m.info.word("query")), FirstValue: true,
		User: m.nodeText(m.info.word("user")), Password: resource.Secret(m.info.raw("password")),
	}
	for _, option := range strings.FieldsFunc(parts[5], func(r rune) bool { return r == '&' || r == ';' }) {
		switch name, value, _ := strings.Cut(option, "="); strings.ToLower(name) {
		case "databasename", "database":
			s.Database = value
		case "ssl", "usessl", "encrypt", "sslmode":
			s.TLS = !slices.Contains([]string{"false", "disable", "disabled", "allow", "prefer", "preferred"}, strings.ToLower(value))
		default:
			m.leaveOut("the option %s of its URL", name)
		}
	}
	m.info.ignore("jdbcDriver")
	m.out.SQL = s
	if m.judgesText() {
		s.Expect = m.expectation()
	} else {
		m.limit("value", 1)
	}
}

func effectiveUser(e *element) string {
	if e.flag("specifyUser", "effectiveUser") {
		return e.word("effectiveUser")
	}
	return ""
}

func (m *monitor) custom() {
	if m.judgesText() {
		m.fail("a command's text cannot be judged; make it a Nagios plugin")
	}
	shell := []string{"/bin/sh", "-c"}
	if relay := m.info.word("selectedFacilityId"); m.info.within("executeType", 0, 0, 2) > 0 && relay != "" {
		m.out.Via = m.place(relay)
	} else if m.onPlatform(futago.PlatformWindows) {
		shell = []string{"cmd", "/c"}
	}
	m.out.Command = &monitoring.Command{
		Run: append(shell, m.nodeText(m.info.raw("command"))), Format: "values", Delta: m.info.flag("convertFlg"), User: effectiveUser(m.info),
	}
	m.limit("value", 1)
}
