<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="simulate check" tests="26" failures="1" errors="7">
  <testsuite name="ops/cut.toml" tests="1" failures="0" errors="1" file="ops/cut.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run ops/cut.toml --seed 7"></property>
    </properties>
    <testcase name="the run" classname="ops/cut.toml">
      <error type="interrupted" message="interrupted at 4m00.123s of 10m"></error>
    </testcase>
  </testsuite>
  <testsuite name="ops/cut-runs.toml" tests="4" failures="0" errors="1" file="ops/cut-runs.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run ops/cut-runs.toml --seed 7"></property>
    </properties>
    <testcase name="rebalances(orders) == 1" classname="ops/cut-runs.toml"></testcase>
    <testcase name="longest(orders, PreparingRebalance) &lt; 5s" classname="ops/cut-runs.toml"></testcase>
    <testcase name="state(orders) == Stable" classname="ops/cut-runs.toml"></testcase>
    <testcase name="the run" classname="ops/cut-runs.toml">
      <error type="interrupted" message="interrupted after 3 of 20 runs"></error>
    </testcase>
  </testsuite>
  <testsuite name="ops/cut-orders.toml" tests="4" failures="0" errors="1" file="ops/cut-orders.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run ops/cut-orders.toml --seed 7"></property>
    </properties>
    <testcase name="rebalances(orders) == 1" classname="ops/cut-orders.toml"></testcase>
    <testcase name="longest(orders, PreparingRebalance) &lt; 5s" classname="ops/cut-orders.toml"></testcase>
    <testcase name="state(orders) == Stable" classname="ops/cut-orders.toml"></testcase>
    <testcase name="the run" classname="ops/cut-orders.toml">
      <error type="interrupted" message="interrupted before all --shuffle-ties runs finished"></error>
    </testcase>
  </testsuite>
  <testsuite name="ops/wrong.toml" tests="1" failures="0" errors="1" file="ops/wrong.toml">
    <testcase name="the run" classname="ops/wrong.toml">
      <error type="wrong" message="not run: the file is unreadable or invalid">ops/wrong.toml:3:1: unknown key &#34;nam&#34;; did you mean &#34;name&#34;?&#xA;ops/wrong.toml:7:12: &#34;10&#34; has no unit&#xA;ops/wrong.toml: 2 problems</error>
    </testcase>
  </testsuite>
  <testsuite name="ops/broken.toml" tests="1" failures="0" errors="1" file="ops/broken.toml">
    <testcase name="the run" classname="ops/broken.toml">
      <error type="broken" message="internal error: this is a bug in the simulator">ops/broken.toml: two owners of one partition</error>
    </testcase>
  </testsuite>
  <testsuite name="ops/spins.toml" tests="4" failures="0" errors="1" file="ops/spins.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run ops/spins.toml --seed 7"></property>
    </properties>
    <testcase name="rebalances(orders) == 1" classname="ops/spins.toml"></testcase>
    <testcase name="longest(orders, PreparingRebalance) &lt; 5s" classname="ops/spins.toml"></testcase>
    <testcase name="state(orders) == Stable" classname="ops/spins.toml"></testcase>
    <testcase name="the run" classname="ops/spins.toml">
      <error type="broken" message="the event limit was reached at 4m, probably in a retry loop"></error>
    </testcase>
  </testsuite>
  <testsuite name="ops/run-spins.toml" tests="4" failures="0" errors="1" file="ops/run-spins.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run ops/run-spins.toml --seed 9"></property>
    </properties>
    <testcase name="rebalances(orders) == 1" classname="ops/run-spins.toml"></testcase>
    <testcase name="longest(orders, PreparingRebalance) &lt; 5s" classname="ops/run-spins.toml"></testcase>
    <testcase name="state(orders) == Stable" classname="ops/run-spins.toml"></testcase>
    <testcase name="the run" classname="ops/run-spins.toml">
      <error type="broken" message="the event limit was reached at 3m in one of its runs, probably in a retry loop"></error>
    </testcase>
  </testsuite>
  <testsuite name="ops/replicated.toml" tests="1" failures="1" errors="0" file="ops/replicated.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run ops/replicated.toml --seed 7"></property>
    </properties>
    <testcase name="rebalances(orders) == 1" classname="ops/replicated.toml">
      <failure type="expectation" message="got 2 (seed 9; fails in 3 of 20 runs)">ops/replicated.toml:10&#xA;rebalance 2 at 1m46.05s: the session of orders-2 expired&#xA;1m03.05s: event 0: kill of orders-2&#xA;1m03.05s: orders-2 was killed&#xA;1m01.05s: the coordinator last heard from orders-2&#xA;1m46.05s: the session of orders-2 expired, so it was removed&#xA;settings: session.timeout.ms (45s) of orders-2&#xA;simulate explain ops/replicated.toml --seed 9 --rebalance 2&#xA;simulate run ops/replicated.toml --seed 9</failure>
    </testcase>
  </testsuite>
  <testsuite name="ops/races-passed.toml" tests="3" failures="0" errors="0" file="ops/races-passed.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run ops/races-passed.toml --seed 7"></property>
    </properties>
    <testcase name="rebalances(orders) == 1" classname="ops/races-passed.toml"></testcase>
    <testcase name="longest(orders, PreparingRebalance) &lt; 5s" classname="ops/races-passed.toml"></testcase>
    <testcase name="state(orders) == Stable" classname="ops/races-passed.toml"></testcase>
    <system-out>ops/races-passed.toml:12: rebalances(orders) == 1: depends on the order of simultaneous events: 1, but with --shuffle-ties 3 2; simulate run ops/races-passed.toml --seed 7 --shuffle-ties 3</system-out>
  </testsuite>
  <testsuite name="ops/races-failed.toml" tests="3" failures="0" errors="0" file="ops/races-failed.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run ops/races-failed.toml --seed 7"></property>
    </properties>
    <testcase name="rebalances(orders) == 1" classname="ops/races-failed.toml"></testcase>
    <testcase name="longest(orders, PreparingRebalance) &lt; 5s" classname="ops/races-failed.toml"></testcase>
    <testcase name="state(orders) == Stable" classname="ops/races-failed.toml"></testcase>
    <system-out>ops/races-failed.toml:12: rebalances(orders) == 1: depends on the order of simultaneous events: 1, but with --shuffle-ties 3 2; simulate run ops/races-failed.toml --seed 7 --shuffle-ties 3&#xA;ops/races-failed.toml:15: leader(orders) == orders-1: depends on the order of simultaneous events: orders-1, but with --shuffle-ties 1 orders-2; simulate run ops/races-failed.toml --seed 7 --shuffle-ties 1</system-out>
  </testsuite>
</testsuites>
