package mib

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

const acmeRoot = `ACME-SMI { iso 3 } DEFINITIONS ::= BEGIN
THING MACRO ::= BEGIN TYPE NOTATION ::= "SYNTAX" type "STATUS" Status Part ::= "DESCRIPTION" Text END
acme OBJECT IDENTIFIER -- for examples -- ::= { enterprises 32473 }
State ::= TEXTUAL-CONVENTION STATUS current SYNTAX INTEGER { good(1) bad(2), gone(-1), }
END`

// acme lacks commas, a semicolon, mandatory clauses and END, and has stray quotes and dashes.
const acme = "\ufeff" + `ACME-MIB DEFINITIONS ::= BEGIN
IMPORTS OBJECT-TYPE NOTIFICATION-TYPE FROM SNMPv2-SMI
  acme, State FROM ACME-SMI Other FROM OTHER-TC
----- fans -- and "more
fans MODULE-IDENTITY ::= { acme 01 }
Fan_State OBJECT-TYPE SYNTAX State DESCRIPTION "of a 19" rack" ::= { fans 1 }
fanFailed NOTIFICATION-TYPE OBJECTS { Fan_State, }
  DESCRIPTION "Failed." ::= { fans traps(0) 1 }
oldFanFailed TRAP-TYPE ENTERPRISE acme DESCRIPTION "Old." ::= 7
`

func TestCompile_FaultyFile(t *testing.T) {
	root, _, err := Compile([]File{{"root", acmeRoot}, {"copy", acmeRoot}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	modules, reports, err := Compile([]File{{"acme", acme}}, root)
	if err != nil {
		t.Fatal(err)
	}
	if r := reports[0]; r.Names != 4 || r.Traps != 2 || !slices.Equal(r.Missing, []string{"OTHER-TC"}) {
		t.Errorf("got %+v", r)
	}
	line := NewTable(modules).Line(&futago.SNMPFields{TrapOID: "1.3.6.1.4.1.32473.0.7", Varbinds: []futago.Varbind{
		{OID: "1.3.6.1.4.1.32473.1.1.4", Value: "-1"}, {OID: "1.3.6.1.2.1.31.1.1.1.18.3", Value: "uplink"},
	}})
	if line != "oldFanFailed Fan_State.4=gone(-1), ifAlias.3=uplink" {
		t.Errorf("got %s", line)
	}
}

func TestCompile_Refusals(t *testing.T) {
	for _, c := range [][3]string{
		{"DEFINITIONS", "", "line 1: not a MIB file"},
		{"FROM ACME-SMI", "FROM LOST-SMI", "line 3: missing import: fans needs acme from LOST-SMI"},
		{"{ acme 01 }", "{ fanFailed 1 }", "line 5: the OID of fans is circular"},
		{"{ fans 1 }", "{ fan 1 }", "line 6: Fan_State needs fan,"},
		{"{ fans 1 }", "{ fans 99999999999 }", "line 6: the OID of Fan_State is not valid"},
		{"::= { acme 01 }", "", "line 5: fans has no ::="},
		{`"Failed."`, `"Failed.`, "line 8: a string is not closed"},
		{"TRAP-TYPE", "TRAP-TYP", "line 9: this assignment"},
	} {
		_, _, err := Compile([]File{{"acme", strings.Replace(acme, c[0], c[1], 1)}, {"root", acmeRoot}}, nil)
		if futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), "acme: "+c[2]) {
			t.Errorf("got %v, want %s", err, c[2])
		}
	}
}

func TestCompile_Debian(t *testing.T) {
	tier.Lab(t)
	paths, _ := filepath.Glob("/usr/share/snmp/mibs/[NU][EC][TD]-*.txt")
	if paths == nil {
		t.Skip("libsnmp-base is not installed")
	}
	var files []File
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, File{path, string(text)})
	}
	modules, _, err := Compile(files, nil)
	if err != nil {
		t.Fatal(err)
	}
	line := NewTable(modules).Line(&futago.SNMPFields{TrapOID: "1.3.6.1.4.1.8072.4.0.2", Varbinds: []futago.Varbind{{OID: "1.3.6.1.4.1.2021.9.1.100.1", Value: "1"}}})
	if line != "nsNotifyShutdown dskErrorFlag.1=error(1)" {
		t.Errorf("got %s", line)
	}
}

func FuzzCompile(f *testing.F) {
	f.Add(acmeRoot + "\n" + acme)
	f.Fuzz(func(t *testing.T, text string) {
		modules, _, err := Compile([]File{{"f", text}}, nil)
		if err != nil && futago.CodeOf(err) != futago.CodeInvalid {
			t.Fatal(err)
		}
		table := NewTable(modules)
		for _, m := range modules {
			for _, o := range m.Objects {
				if !slices.Contains(table.OIDs(m.Name+"::"+o.Name), o.OID) {
					t.Fatalf("%+v is not in the table", o)
				}
			}
		}
	})
}
