// Package story tests that neither a failover nor the passing of time changes an answer. It has only tests.
//
// A scene, in scenes_test.go, says what happens at a site and what people must be told. The twin run
// plays all scenes calmly and again under changes of leader, and compares what people see. The second
// year plays them on many days of an ageing site.
package story
