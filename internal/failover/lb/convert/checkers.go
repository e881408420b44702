package convert

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

var checkTypes = map[string]string{
	"TCP_CHECK": "tcp", "HTTP_GET": "http", "SSL_GET": "https", "DNS_CHECK": "dns", "PING_CHECK": "ping", "MISC_CHECK": "command",
	"SMTP_CHECK": "tcp",
}

// inheritable returns the settings of a virtual server that its checkers inherit.
func inheritable(s *statement) *statement {
	names := []string{"delay_loop", "connect_timeout", "retry", "inhibit_on_failure", "virtualhost"}
	own := &statement{}
	for _, name := range names {
		if setting := s.last(name); setting != nil {
			own.block = append(own.block, setting)
		}
	}
	return own
}

// check sets v.Check from the first supported checker of a real server, with keepalived's defaults.
func (c *converter) check(v *futago.GroupVirtualService, defaults, server *statement, port int) {
	v.Check = futago.GroupVirtualService{}.Check
	i := slices.IndexFunc(server.block, func(s *statement) bool { return checkTypes[s.name] != "" })
	if i < 0 {
		return
	}
	s, check := server.block[i], &v.Check
	inherited := func(names ...string) *statement {
		return cmp.Or(s.last(names...), server.last(names...), defaults.last(names...))
	}
	s.used, check.Type = true, checkTypes[s.name]
	check.Interval, check.Timeout = seconds(inherited("delay_loop"), time.Minute), seconds(inherited("connect_timeout"), 5*time.Second)
	if inhibit := inherited("inhibit_on_failure"); inhibit != nil {
		check.Quiesce = !slices.Contains([]string{"false", "off", "no"}, inhibit.arg(0))
	}
	// Without NAT, a real server's port only matters to its checker.
	check.Port = integer(s.last("connect_port"), port)
	if check.Port == port && (port == v.Port || v.Forwarding == futago.ForwardNAT) {
		check.Port = 0
	}
	if target := s.last("connect_ip"); target != nil {
		target.used = target.arg(0) == server.arg(0)
	}
	if s.name == "SMTP_CHECK" {
		c.note(s.line, "SMTP_CHECK becomes a tcp check, which does not read the greeting")
	}
	retries := 1
	switch check.Type {
	case "http", "https":
		check.Host = inherited("virtualhost").arg(0)
		convertURL(v, s)
	case "dns":
		retries, check.Host = 3, s.last("name").arg(0)
		if strings.Trim(check.Host, ".") == "" || s.last("type").arg(0) != "A" {
			c.note(s.line, "this DNS_CHECK becomes a tcp check, because a dns check queries the A record of a name")
			check.Type, check.Host = "tcp", ""
		}
	case "command":
		retries, check.Port = 0, 0
		check.Command = withBash(forAnyServer(commandLine(s.last("misc_path")), server.arg(0)))
		if user := cmp.Or(c.userOf(s.last("user")), "root"); user != "root" && check.Command != "" {
			check.Command = asUser(user, check.Command)
		}
		check.Timeout = seconds(s.last("misc_timeout"), min(check.Interval.D(), time.Hour))
	}
	check.Retries = integer(inherited("retry", "nb_get_retry"), retries)
}

// convertURL converts the first URL of an HTTP checker.
func convertURL(v *futago.GroupVirtualService, checker *statement) {
	i := slices.IndexFunc(checker.block, func(s *statement) bool { return s.name == "url" })
	if i < 0 {
		return
	}
	url, check := checker.block[i], &v.Check
	url.used, check.Path, check.Host = true, url.last("path").arg(0), cmp.Or(url.last("virtualhost").arg(0), check.Host)
	if regex := url.last("regex"); regex != nil {
		modified := slices.ContainsFunc(url.block, func(s *statement) bool { return strings.HasPrefix(s.name, "regex_") })
		regex.used = !modified && regexp.QuoteMeta(regex.arg(0)) == regex.arg(0)
		if regex.used {
			check.Contains = regex.arg(0)
		}
	}
	status := url.last("status_code")
	if status == nil {
		check.Status = []int{200, 201, 202, 203, 204, 205, 206, 207, 208, 226} // the registered codes of 200-299
		return
	}
	var accepted [600]bool
	for _, arg := range status.args {
		low, high, _ := strings.Cut(arg, "-")
		from, ok := number(low)
		to, _ := number(cmp.Or(high, low))
		if !ok || from < 100 || to < from || to >= len(accepted) {
			status.used = false
			continue
		}
		for code := from; code <= to; code++ {
			accepted[code] = true
		}
	}
	for code, ok := range accepted {
		if ok {
			check.Status = append(check.Status, code)
		}
	}
}
