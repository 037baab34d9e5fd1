//go:build unix

package cluster

import (
	"bytes"
	"embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"simulate/internal/snapshot"
)

//go:embed testdata
var sources embed.FS

// patience bounds each wait for a JVM. Only a failing test waits that long.
const patience = 3 * time.Minute

// kafka is a real broker on loopback with the producer and the consumers of testdata/Fixture.java.
type kafka struct {
	t                *testing.T
	dir, classpath   string
	internal, secure string // the fixture's listener, and the one with SCRAM over TLS
	broker           *exec.Cmd
	apps             map[string]*exec.Cmd
}

func startKafka(t *testing.T, libs, dir string) *kafka {
	k := &kafka{t: t, dir: dir, internal: freeAddress(t), secure: freeAddress(t), apps: map[string]*exec.Cmd{}}
	if err := os.CopyFS(dir, sources); err != nil {
		t.Fatal(err)
	}
	k.classpath = k.path("testdata") + ":" + libs + "/*"
	k.tool("javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", k.classpath, k.path("testdata/Fixture.java"))

	server := newIdentity()
	ca, truststore := k.write("ca.pem", server.certificatePEM()), k.path("truststore.jks")
	k.tool("keytool", "-importcert", "-noprompt", "-file", ca, "-keystore", truststore, "-storetype", "JKS", "-storepass", secret)
	const scram = "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\n"
	const module = "org.apache.kafka.common.security.scram.ScramLoginModule required"
	k.write("reader.properties", fmt.Sprintf("%sssl.truststore.location=%s\nssl.truststore.password=%s\n"+
		"sasl.jaas.config=%s \\\n  username=\"reader\" password=%q;\n", scram, truststore, secret, module, secret))
	for _, user := range []string{"viewer", "guest"} {
		k.write(user+".properties", fmt.Sprintf("%sssl.ca.location=%s\nsasl.username=%s\nsasl.password=%s\n", scram, ca, user, secret))
	}

	controller := freeAddress(t)
	k.broker = k.start("broker", "broker", k.write("server.properties", strings.Join([]string{
		"process.roles=broker,controller", "node.id=1", "log.dirs=" + k.path("data"),
		"listeners=PLAINTEXT://" + k.internal + ",SASL_SSL://" + k.secure + ",CONTROLLER://" + controller,
		"controller.quorum.voters=1@" + controller, "controller.listener.names=CONTROLLER",
		"listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT",
		"ssl.keystore.type=PEM", "ssl.keystore.location=" + k.write("broker.pem", server.keyPEM()+server.certificatePEM()),
		"sasl.enabled.mechanisms=SCRAM-SHA-512", "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=" + module + ";",
		"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS",
		"offsets.topic.replication.factor=1", "offsets.topic.num.partitions=3", "broker.session.timeout.ms=60000",
		"group.consumer.min.session.timeout.ms=6000", "group.consumer.min.heartbeat.interval.ms=1000",
		"group.consumer.heartbeat.interval.ms=1000", "group.max.session.timeout.ms=900000",
		"num.network.threads=1", "num.io.threads=4", "log.cleaner.dedupe.buffer.size=8388608", "log.index.size.max.bytes=65536",
	}, "\n")))
	k.awaitLog("broker", "Kafka Server started")
	k.start("producer", "producer", k.internal, secret)
	k.awaitLog("producer", "producing")
	return k
}

func (k *kafka) path(name string) string { return filepath.Join(k.dir, name) }

func (k *kafka) write(name, text string) string { return writeFile(k.t, k.path(name), text) }

func (k *kafka) tool(name string, args ...string) {
	if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		k.t.Fatalf("%s: %v\n%s", name, err, out)
	}
}

// start starts a JVM, which ends with the test. Its output is appended to NAME.log.
func (k *kafka) start(name string, args ...string) *exec.Cmd {
	log := must(os.OpenFile(k.path(name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o666))
	cmd := exec.Command("java", append([]string{
		"-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Duser.timezone=UTC",
		"-cp", k.classpath, "Fixture",
	}, args...)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = k.dir, log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // if the test is killed, the kernel hangs up on a paused process
	must(cmd.StdinPipe())
	if err := cmd.Start(); err != nil {
		k.t.Fatal(err)
	}
	k.t.Cleanup(func() {
		stop(cmd, syscall.SIGKILL)
		_ = log.Close()
	})
	return cmd
}

// stop ends a process, unless it has ended.
func stop(cmd *exec.Cmd, signal syscall.Signal) {
	_ = cmd.Process.Signal(signal)
	_ = cmd.Wait()
}

func (k *kafka) startApp(name string) { k.apps[name] = k.start(name, "app", k.internal, name) }

func (k *kafka) signal(app string, signal syscall.Signal) {
	if err := k.apps[app].Process.Signal(signal); err != nil {
		k.t.Fatal(err)
	}
}

func (k *kafka) await(what string, done func() bool) {
	k.t.Helper()
	for end := time.Now().Add(patience); !done(); time.Sleep(time.Second / 2) {
		if time.Now().After(end) {
			k.t.Fatalf("timed out waiting for %s; the broker logged:\n%s", what, k.serverLog())
		}
	}
}

func (k *kafka) awaitLog(name, text string) {
	k.await(text, func() bool { return bytes.Contains(must(os.ReadFile(k.path(name+".log"))), []byte(text)) })
}

// settle waits until both groups are stable with a number of members, and each member has committed a few times.
func (k *kafka) settle(members int) {
	k.t.Helper()
	c := must(Connect(k.internal, k.write("fixture.properties", "client.id=fixture")))
	defer c.Close()
	k.await(fmt.Sprint(members, " members"), func() bool {
		s, err := c.Describe(k.t.Context(), nil)
		unsettled := func(g snapshot.Change) bool { return g.State != "Stable" || g.Members != members }
		return err == nil && len(s.Changes) == 2 && !slices.ContainsFunc(s.Changes, unsettled)
	})
	time.Sleep(5 * time.Second)
}

const requestLogPrefix = "Completed request:"

// serverLog returns the broker's log without the request log.
func (k *kafka) serverLog() string {
	lines := slices.Collect(strings.Lines(string(must(os.ReadFile(k.path("broker.log"))))))
	return strings.Join(slices.DeleteFunc(lines, func(line string) bool { return strings.Contains(line, requestLogPrefix) }), "")
}

func (k *kafka) startApps() {
	for _, name := range []string{"app-1", "app-2", "app-3"} {
		k.startApp(name)
	}
	k.settle(3)
}

// injectFaults restarts app-1, kills and restarts app-2, and pauses app-3 for longer than its session timeout.
func (k *kafka) injectFaults() {
	stop(k.apps["app-1"], syscall.SIGTERM)
	k.settle(2)
	k.startApp("app-1")
	k.settle(3)
	stop(k.apps["app-2"], syscall.SIGKILL)
	k.settle(2)
	k.startApp("app-2")
	k.settle(3)
	k.signal("app-3", syscall.SIGSTOP)
	k.settle(2)
	k.signal("app-3", syscall.SIGCONT)
	k.settle(3)
}
