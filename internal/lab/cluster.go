//go:build unix

package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"embed"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"time"
)

//go:embed java/*.java java/pom.xml java/simplelogger.properties
var sources embed.FS

type properties = map[string]string

// cluster owns all processes and their temporary files.
type cluster struct {
	scratch, classpath, address string

	broker *jvm
	mu     sync.Mutex
	jvms   []*jvm
}

type jvm struct {
	cmd    *exec.Cmd
	stdin  io.Writer
	log    string
	exited chan struct{}

	started, ended time.Time // ended is set when exited is closed
}

func newCluster(ctx context.Context) (*cluster, error) {
	scratch, err := os.MkdirTemp("", "simulate-lab")
	if err != nil {
		return nil, err
	}
	c := &cluster{scratch: scratch}
	if err := c.compile(ctx); err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

// compile builds the Java programs. Their libraries are fetched once into the user's cache.
func (c *cluster) compile(ctx context.Context) error {
	cache, err := os.UserCacheDir()
	if err != nil {
		return err
	}
	if err := os.CopyFS(c.scratch, sources); err != nil {
		return err
	}
	pom, _ := sources.ReadFile("java/pom.xml") // embedded above
	dir, libs := filepath.Join(c.scratch, "java"), filepath.Join(cache, "simulate-lab", fmt.Sprintf("%.6x", sha256.Sum256(pom)))
	c.classpath = dir + ":" + libs + "/*"
	const script = `test -f "$1/complete" || mvn -q -B dependency:copy-dependencies -DoutputDirectory="$1"
		touch "$1/complete"
		mkdir -p META-INF/services
		echo 'ConnectApp$Idle' >META-INF/services/org.apache.kafka.connect.source.SourceConnector
		javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$1/*" *.java`
	cmd := exec.CommandContext(ctx, "sh", "-ec", script, "sh", libs)
	cmd.Dir, cmd.SysProcAttr = dir, &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build the Java programs, which need Java 25 and Maven: %w\n%s", err, out)
	}
	return nil
}

func (c *cluster) startBroker(ctx context.Context, settings properties, log string) error {
	free, err := freeAddresses()
	if err != nil {
		return err
	}
	c.address = free[0]
	p := properties{
		"process.roles": "broker,controller", "node.id": "1", "log.dirs": filepath.Join(c.scratch, "data"),
		"listeners":                "PLAINTEXT://" + free[0] + ",CONTROLLER://" + free[1],
		"controller.quorum.voters": "1@" + free[1], "controller.listener.names": "CONTROLLER",
		"offsets.topic.replication.factor": "1", "offsets.topic.num.partitions": "1", "auto.create.topics.enable": "false",
		"num.network.threads": "1", "num.io.threads": "4",
		"log.cleaner.dedupe.buffer.size": "8388608", "log.index.size.max.bytes": "65536",
	}
	maps.Copy(p, settings)
	if c.broker, err = c.start("broker", p, log); err != nil {
		return err
	}
	return c.broker.await(ctx, "Kafka Server started")
}

func freeAddresses() (free [2]string, err error) {
	for i := range free {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return free, err
		}
		defer func() { _ = l.Close() }()
		free[i] = l.Addr().String()
	}
	return free, nil
}

func (c *cluster) start(role string, p properties, log string) (*jvm, error) {
	if err := os.MkdirAll(filepath.Dir(log), 0o777); err != nil {
		return nil, err
	}
	out, err := os.Create(log)
	if err != nil {
		return nil, err
	}
	defer func() { _ = out.Close() }() // the child has its own descriptor
	args := []string{
		"-Xmx768m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData",
		"-Duser.timezone=UTC", "-Djava.io.tmpdir=" + c.scratch, "-cp", c.classpath, "Lab", role, "bootstrap.servers=" + c.address,
	}
	for key, value := range p {
		args = append(args, key+"="+value)
	}
	j := &jvm{cmd: exec.Command("java", args...), log: log, exited: make(chan struct{}), started: time.Now()}
	j.cmd.Stdout, j.cmd.Stderr = out, out
	j.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // if the lab is killed, the kernel hangs up on a paused process
	if j.stdin, err = j.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if err := j.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		_ = j.cmd.Wait() // most are killed
		j.ended = time.Now()
		close(j.exited)
	}()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.jvms = append(c.jvms, j)
	return j, nil
}

func (c *cluster) close() {
	for _, j := range c.jvms {
		j.kill()
	}
	if err := os.RemoveAll(c.scratch); err != nil {
		fmt.Fprintln(os.Stderr, "lab:", err)
	}
}

// signal ignores a process that has ended.
func (j *jvm) signal(s os.Signal) { _ = j.cmd.Process.Signal(s) }

func (j *jvm) kill() {
	j.signal(os.Kill)
	<-j.exited
}

func (j *jvm) running() bool {
	select {
	case <-j.exited:
		return false
	default:
		return true
	}
}

// await waits until the process has logged a text.
func (j *jvm) await(ctx context.Context, text string) error {
	for end := time.Now().Add(3 * time.Minute); j.running() && time.Now().Before(end); {
		if log, err := os.ReadFile(j.log); err != nil || bytes.Contains(log, []byte(text)) {
			return err
		}
		if err := sleepUntil(ctx, time.Now().Add(20*time.Millisecond)); err != nil {
			return err
		}
	}
	return fmt.Errorf("a process did not log %q; see %s", text, j.log)
}
