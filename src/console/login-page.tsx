/** The login form for listeners that require one. Certificate and cookie logins do not need it. */
import { useSignal } from '@preact/signals';
import { passwordLogins } from '../client/login/password-logins.ts';
import { Button } from './components/button.tsx';
import { link, logIn, requestLogin } from './broker-client/broker-connection.ts';

export function LoginPage() {
  const now = link.value;
  const refusal = now.state === 'login' ? now.refusal : undefined;
  const isBusy = useSignal(false);
  const withToken = useSignal(false);
  const submit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget as HTMLFormElement);
    const field = (name: string): string => fields.get(name) as string;
    isBusy.value = true;
    if (withToken.value) await logInWith(field('token'));
    else await logIn(passwordLogins(field('user'), field('password')));
    isBusy.value = false;
  };
  return (
    <form class="login" onSubmit={(event) => void submit(event)}>
      <h1>Log in</h1>
      {refusal !== undefined && (
        <p class="failure" role="alert">
          {refusal}
        </p>
      )}
      {withToken.value ? (
        <label>
          Token
          <input name="token" type="password" autocomplete="off" required />
        </label>
      ) : (
        <>
          <label>
            User
            <input name="user" autocomplete="username" required />
          </label>
          <label>
            Password
            <input name="password" type="password" autocomplete="current-password" required />
          </label>
        </>
      )}
      <Button type="submit" kind="main" isDisabled={isBusy.value}>
        {isBusy.value ? 'Logging in…' : 'Log in'}
      </Button>
      <Button onClick={() => (withToken.value = !withToken.value)}>
        {withToken.value ? 'Use a password' : 'Use a token'}
      </Button>
    </form>
  );
}

/**
 * The broker stores the token in a cookie if it can, so that reloading the page does not require
 * another login.
 */
async function logInWith(token: string): Promise<void> {
  await requestLogin({ method: 'POST', headers: { authorization: `Bearer ${token}` } });
  await logIn([{ getToken: () => token }]);
}
