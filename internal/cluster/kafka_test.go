//go:build unix

package cluster

import (
	"flag"
	"os"
	"testing"
	"time"
)

var (
	libs  = flag.String("libs", "", "run TestKafka with the Kafka jars in this `directory`; see .ci/steps/cluster")
	serve = flag.String("serve", "", "run TestServe in this new `directory`")
)

// TestServe keeps the cluster of TestKafka running, for trying commands by hand.
func TestServe(t *testing.T) {
	if *libs == "" || *serve == "" {
		t.Skip("needs -libs and -serve")
	}
	k := startKafka(t, *libs, *serve)
	k.startApps()
	k.injectFaults()
	k.write("server.log", k.serverLog())
	running := k.write("running", "plaintext="+k.internal+"\nsasl_ssl="+k.secure+"\n")
	t.Logf("remove %s to stop", running)
	for _, err := os.Stat(running); err == nil; _, err = os.Stat(running) {
		time.Sleep(time.Second)
	}
}
