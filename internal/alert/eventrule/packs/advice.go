package packs

import (
	"strings"
	"sync"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

// adviceByWord names the advice of the shipped rules whose names contain one of some words. The first that fits applies.
var adviceByWord = []struct{ advice, words string }{
	{"mains", "on-battery battery-low"},
	{"ups-load", "overload"},
	{"ups", "ups- apc-"},
	{"link-down", "-link"},
	{"neighbour", "-bgp -ospf -eigrp -vpn -tunnel"},
	{"pppoe", "-pppoe"},
	{"restart", "-start"},
	{"wrong-community", "-authentication"},
	{"power", "-power -voltage"},
	{"cooling", "-fan -temperature"},
	{"loop", "-loop"},
	{"cluster-member", "-member -failover"},
	{"sensor", "-entity -module -unit"},
}

// shippedAdvice names the advice of each shipped rule.
var shippedAdvice = sync.OnceValue(func() map[string]string {
	byRule := map[string]string{}
	for _, p := range All() {
		for i := range p.Rules {
			byRule[p.Rules[i].Name] = adviceFor(p.Rules[i].Name)
		}
	}
	return byRule
})

func adviceFor(rule string) string {
	for _, choice := range adviceByWord {
		for word := range strings.FieldsSeq(choice.words) {
			if strings.Contains(rule, word) {
				return choice.advice
			}
		}
	}
	return ""
}

// Advice returns what to check first about the alert of a shipped rule. It is nil for another rule, and for one with a runbook.
func Advice(r *eventrule.Rule) *futago.Fact {
	if r.Runbook != "" {
		return nil
	}
	return alertfact.Advice(shippedAdvice()[strings.TrimSuffix(r.Name, "-"+string(r.On))])
}
