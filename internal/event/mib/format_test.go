package mib_test

import (
	"testing"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
)

func TestDatesAndMACAddresses(t *testing.T) {
	modules, _, err := mib.Compile([]mib.File{{Name: "acme", Text: `ACME DEFINITIONS ::= BEGIN
IMPORTS enterprises FROM SNMPv2-SMI MacAddress, DateAndTime FROM SNMPv2-TC;
Stamp ::= TEXTUAL-CONVENTION SYNTAX DateAndTime
mac OBJECT-TYPE SYNTAX MacAddress ::= { enterprises 1 }
when OBJECT-TYPE SYNTAX Stamp ::= { enterprises 2 }
END`}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	const mac, when = "1.3.6.1.4.1.1", "1.3.6.1.4.1.2"
	for binding, want := range map[futago.Varbind]string{
		{OID: mac, Value: "<RBaN_"}:                    "mac=3c:52:42:61:4e:5f",
		{OID: mac, Value: "<RBaN"}:                     "mac=3c:52:42:61:4e:00",
		{OID: mac, Value: "0x001a2b3c4d5e"}:            "mac=00:1a:2b:3c:4d:5e",
		{OID: mac, Value: "00-1A-2B-3C-4D-5E"}:         "mac=00-1A-2B-3C-4D-5E",
		{OID: when, Value: "0x07eb01030f220500"}:       "when=2027-01-03 15:34:05",
		{OID: when, Value: "0x07eb01030f2205002b0900"}: "when=2027-01-03 15:34:05 +09:00",
		{OID: when, Value: "0x0000000000000000"}:       "when=0x0000000000000000",
	} {
		if got := mib.NewTable(modules).Line(&futago.SNMPFields{Varbinds: []futago.Varbind{binding}}); got != " "+want {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}
