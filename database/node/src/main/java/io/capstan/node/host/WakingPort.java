package io.capstan.node.host;

import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.RequestPort;
import io.capstan.core.request.SideStatus;
import io.capstan.core.time.HybridTime;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A host's request port for the owner of its loop, who must learn that a turn is due. `calls`
/// passes a call to the host if nobody else is using that.
public record WakingPort(
        RequestPort port, Runnable requestTurn, Function<Call, @Nullable NodeOutcome> calls)
        implements RequestPort {

    @Override
    public ClusterId cluster() {
        return port.cluster();
    }

    @Override
    public HybridTime time() {
        return port.time();
    }

    @Override
    public boolean submit(Call call, Receiver receiver) {
        boolean isAccepted = port.submit(call, receiver);
        requestTurn.run();
        return isAccepted;
    }

    @Override
    public @Nullable NodeOutcome tryCall(Call call) {
        return calls.apply(call);
    }

    @Override
    public void close(NodeId origin) {
        port.close(origin);
    }

    @Override
    public boolean isFarAhead(HybridTime time) {
        return port.isFarAhead(time);
    }

    @Override
    public SideStatus side() {
        return port.side();
    }

    @Override
    public void setSideInUse(boolean isInUse) {
        port.setSideInUse(isInUse);
    }
}
