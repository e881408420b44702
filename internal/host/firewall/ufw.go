package firewall

import (
	"context"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var (
	// ufwRule matches the columns To, Action and From of a rule for incoming packets.
	ufwRule = regexp.MustCompile(`(?m)^(\S.*?) +(ALLOW|LIMIT|DENY|REJECT) IN +(\S+)`)
	// ufwPorts matches the ports in the column To.
	ufwPorts = regexp.MustCompile(`^\d+([,:]\d+)*(/\w+)?$`)
)

func askUFW(ctx context.Context, run ask, n Need, link string) (b Block) {
	status, _ := run(ctx, "ufw", "status", "verbose")
	if !strings.Contains(status, "Status: active") {
		return b
	}
	b.Firewall = "ufw"
	numbers := map[string][]string{}
	denied := false // by a rule, which a later one would not override
	for _, p := range n.Ports {
		if open, byRule := ufwOpens(status, p, n.Address, link); !open {
			b.Ports, denied = append(b.Ports, p), denied || byRule
			numbers[p.Protocol] = append(numbers[p.Protocol], strconv.Itoa(int(p.Number)))
		}
	}
	verb := "ufw allow "
	if denied {
		verb = "ufw prepend allow "
	}
	var commands []string
	for _, protocol := range []string{"tcp", "udp"} {
		if len(numbers[protocol]) > 0 {
			commands = append(commands, verb+strings.Join(numbers[protocol], ",")+"/"+protocol)
		}
	}
	b.Command = strings.Join(commands, " && ")
	return b
}

// ufwOpens applies the first rule that allows a port for any source, or that denies it for all.
func ufwOpens(status string, p Port, address netip.Addr, link string) (open, byRule bool) {
	for _, rule := range ufwRule.FindAllStringSubmatch(status, -1) {
		allows := rule[2] == "ALLOW" || rule[2] == "LIMIT"
		if (allows || rule[3] == "Anywhere") && ufwMatches(rule[1], rule[3], p, address, link) {
			return allows, true
		}
	}
	return strings.Contains(status, "allow (incoming)"), false
}

// ufwMatches reads a destination such as "Anywhere on eth0", "192.0.2.1 514/udp" or "80,443/tcp (Nginx Full (v6))".
func ufwMatches(to, from string, p Port, address netip.Addr, link string) bool {
	to, on, _ := strings.Cut(to, " on ")
	isV6 := strings.Contains(to, "(v6)") || strings.Contains(from, ":")
	if on != "" && link != "" && on != link || isV6 != address.Is6() {
		return false
	}
	to, _, _ = strings.Cut(to, " (")
	words := strings.Fields(to)
	if i := slices.IndexFunc(words, ufwPorts.MatchString); i >= 0 {
		return p.in(words[i])
	}
	other := map[string]string{"tcp": "/udp", "udp": "/tcp"}[p.Protocol]
	return !strings.HasSuffix(to, other)
}
