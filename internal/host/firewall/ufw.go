package firewall

import (
	"cmp"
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
	if len(words) == 0 {
		return false
	}
	network, protocol := ufwDestination(words[0])
	if network.IsValid() && !reaches(network, address) {
		return false
	}
	if i := slices.IndexFunc(words, ufwPorts.MatchString); i >= 0 {
		return p.in(words[i])
	}
	_, ofSource := ufwDestination(from)
	protocol = cmp.Or(protocol, ofSource)
	return protocol == "" || protocol == p.Protocol
}

// ufwDestination reads a word such as "Anywhere/esp", "224.0.0.18" or "192.0.2.0/24/tcp". The network is not valid if it names none.
func ufwDestination(word string) (network netip.Prefix, protocol string) {
	if i := strings.LastIndexByte(word, '/'); i >= 0 && strings.Trim(word[i+1:], "0123456789") != "" {
		word, protocol = word[:i], word[i+1:]
	}
	if address, err := netip.ParseAddr(word); err == nil {
		return netip.PrefixFrom(address, address.BitLen()), protocol
	}
	network, _ = netip.ParsePrefix(word)
	return network, protocol
}

// reaches reports whether a rule for a network applies to a listener. One on all addresses has any but a multicast one.
func reaches(network netip.Prefix, address netip.Addr) bool {
	if !address.IsValid() || address.IsUnspecified() {
		return !network.Addr().IsMulticast()
	}
	return network.Contains(address)
}
