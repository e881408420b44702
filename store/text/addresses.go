package text

import (
	"encoding/hex"
	"net"
	"net/netip"
	"strings"
	"sync"

	"github.com/futago/futago/internal/event/mib"
)

// standardNames leaves out uploaded MIBs, so that the index depends only on the events.
var standardNames = sync.OnceValue(func() *mib.Table { return mib.NewTable(nil) })

func hexDigit(c byte) bool { return digit(c) || 'a' <= c|0x20 && c|0x20 <= 'f' }
func letter(c byte) bool   { return 'a' <= c|0x20 && c|0x20 <= 'z' }

// addresses visits the usual spellings of those addresses in s that its tokens would miss.
func addresses(s string, visit func(string)) {
	for from, to := 0, 0; from < len(s); from = to + 1 {
		for to = from; to < len(s) && (hexDigit(s[to]) || s[to] == '.' || s[to] == ':' || s[to] == '-'); {
			to++
		}
		if to-from < len("1.2.3.4") {
			continue
		}
		joinedIPv4(s[max(from-1, 0):min(to+1, len(s))], visit)
		run := s[from:to]
		if from > 0 && letter(s[from-1]) { // the end of a label, as in "mac:"
			run = run[strings.IndexAny(run, ":.-")+1:]
		}
		respell(strings.Trim(run, ":.-"), visit)
	}
}

// joinedIPv4 finds addresses that touch a word, or another number as in "192.0.2.1.514".
func joinedIPv4(s string, visit func(string)) {
	for from, to := 0, 0; from < len(s); from = to + 1 {
		for to = from; to < len(s) && (digit(s[to]) || s[to] == '.' && to > from && to+1 < len(s) && digit(s[to+1])); {
			to++
		}
		switch run := s[from:to]; strings.Count(run, ".") {
		case 3:
			if from > 0 && letter(s[from-1]) || to < len(s) && letter(s[to]) {
				visit(run)
			}
		case 4:
			visit(run[:strings.LastIndexByte(run, '.')])
		}
	}
}

// respell visits a MAC address in each notation, and an IPv6 address in its canonical one.
func respell(s string, visit func(string)) {
	const bare, dotted, paired = 12, 14, 17
	if len(s) == dotted && s[4] == '-' && s[9] == '-' {
		s = strings.ReplaceAll(s, "-", ".")
	}
	var mac net.HardwareAddr
	switch len(s) {
	case bare:
		mac, _ = hex.DecodeString(s)
	case dotted, paired:
		if s[2] == ':' || s[2] == '-' || s[4] == '.' { // spares the cost of most errors
			mac, _ = net.ParseMAC(s)
		}
	}
	if len(mac) == 6 && (len(s) != bare || strings.Trim(s, "0123456789") != "") {
		h := hex.EncodeToString(mac)
		visit(h)
		visit(mac.String())
		visit(h[:4] + "." + h[4:8] + "." + h[8:])
	} else if strings.Count(s, ":") > 2 {
		host, _, _ := strings.Cut(s, ".")
		if a, err := netip.ParseAddr(host); err == nil && a.String() != s {
			visit(a.String())
		}
	}
}
